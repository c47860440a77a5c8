/**
 * Creates a task's container, and pulls its image if necessary. A digest always means the same image, so the node pulls
 * it only if the image is missing. The image behind a tag may change, so the node pulls it each time, as Docker does.
 * If that fails, or the registry does not answer, the node uses the image that it has. An image that was copied from
 * another node can replace an image with a digest.
 */
import { hasCode, SwarmError, swarmError } from '../../lib/errors.js';
import { copyName } from '../../model/image/pulled.js';
import { isNameTaken } from '../engine/docker-errors.js';
import type { Container, ContainerConfig, Engine } from '../engine/engine.js';
import { commandToSupply } from '../../model/image/built.js';
import { loginFor } from '../../model/image/registry-login.js';
import type { ContainerSpec } from '../../proto/types.js';
import type { Gate } from './gate.js';
import { isFixed, isSilent, isUnanswered, withoutDigest, type Images } from './images.js';

export interface CreateDeps {
  engine: Engine;
  images: Pick<Images, 'pull' | 'pullUnlessSilent'>;
  gate: Gate;
  /** Whether to pull the image, and the credentials for that. */
  spec: Pick<ContainerSpec, 'image' | 'never_pull' | 'pull_options'>;
  /** Whether the managers send a copy of the image if the node cannot pull it. */
  expectsImage?: boolean;
  /** Waits for the work, and returns whether it finished before the task was cancelled. */
  whileWanted: (work: Promise<void>) => Promise<boolean>;
}

export interface Made {
  container: Container;
  /** A suffix for the task's status messages: "" or ", with …". */
  note: string;
  /** The engine's warnings, or "". */
  warning: string;
}

type Pull = Images['pull'];

/**
 * Returns undefined if the task was cancelled during a pull. Throws the engine's errors, IMAGE_NOT_FOUND with a
 * registry's reason, and NAME_STILL_USED while the engine is still creating the container for an earlier call whose
 * response was lost.
 */
export async function makeContainer(deps: CreateDeps, config: ContainerConfig): Promise<Made | undefined> {
  const { images } = deps;
  try {
    return await makeWith(deps, config, (...of) => images.pullUnlessSilent(...of));
  } catch (error) {
    if (!isSilent(error)) throw error;
    return makeWith(deps, config, (...of) => images.pull(...of)); // no local image, so wait for the pull
  }
}

async function makeWith(deps: CreateDeps, config: ContainerConfig, pull: Pull): Promise<Made | undefined> {
  const pulled = deps.spec.never_pull
    ? notCopied(config.Image, deps)
    : isFixed(config.Image)
      ? 'not yet'
      : await pullTag(deps, config.Image, pull);
  if (pulled === 'called off') return undefined;
  try {
    return await createFromPresent(deps, config);
  } catch (error) {
    const found = hasCode(error, 'ENGINE_REFUSED') ? await madeBefore(deps.engine, config.name) : undefined;
    if (found) return { container: found, note: '', warning: '' };
    if (isNameTaken(error))
      throw swarmError('NAME_STILL_USED', { action: 'creating container failed' }, { cause: error });
    if (!hasCode(error, 'IMAGE_NOT_FOUND')) throw error;
    if (pulled instanceof SwarmError) throw pulled;
    return pullAndCreate(deps, config, pull);
  }
}

const notCopied = (image: string, { expectsImage }: CreateDeps): SwarmError =>
  expectsImage
    ? swarmError('IMAGE_AWAITED', { image })
    : swarmError('IMAGE_NOT_FOUND', {
        image,
        detail: `the service never pulls it. Copy it to the nodes with "${commandToSupply(image)}"`,
      });

/** Resolves to the error if the pull failed. The error matters only if the node does not have the image either. */
async function pullTag(deps: CreateDeps, image: string, pull: Pull) {
  try {
    return (await deps.whileWanted(pull(image, loginFor(image, deps.spec)))) ? 'pulled' : 'called off';
  } catch (error) {
    if (error instanceof SwarmError && error.code === 'IMAGE_NOT_FOUND') return error;
    throw error;
  }
}

async function create({ engine, gate }: CreateDeps, config: ContainerConfig): Promise<Made> {
  const { id, warnings } = await gate.run(() => engine.createContainer(config), { urgent: false });
  const fresh = {
    state: 'created',
    pid: 0,
    restarts: false,
    exitCode: 0,
    endedAt: 0,
    endedWithEngine: false,
    oomKilled: false,
    error: '',
    health: 'none',
  } as const;
  const container = { id, labels: config.Labels, ...fresh, ports: [], addresses: [], tty: config.Tty ?? false };
  return { container, note: '', warning: warnings.join(' ') };
}

/** Uses the image itself, or else a copy from another node if the task expects one. */
async function createFromPresent(deps: CreateDeps, config: ContainerConfig): Promise<Made> {
  try {
    return await create(deps, config);
  } catch (error) {
    if (!hasCode(error, 'IMAGE_NOT_FOUND') || !deps.expectsImage || deps.spec.never_pull) throw error;
    const made = await create(deps, { ...config, Image: copyName(config.Image) });
    return { ...made, note: ', with a copy of its image from another node' };
  }
}

async function pullAndCreate(deps: CreateDeps, config: ContainerConfig, pull: Pull): Promise<Made | undefined> {
  try {
    if (!(await deps.whileWanted(pull(config.Image, loginFor(config.Image, deps.spec))))) return undefined;
  } catch (error) {
    if (isUnanswered(error)) return createWithoutRegistry(deps, config, error);
    throw error;
  }
  return create(deps, config);
}

/** Called when no registry answers for the digest. Uses the node's image with that tag, like `--no-resolve-image`. */
async function createWithoutRegistry(deps: CreateDeps, config: ContainerConfig, refusal: SwarmError): Promise<Made> {
  const local = withoutDigest(config.Image);
  if (local === undefined) throw refusal;
  try {
    const made = await create(deps, { ...config, Image: local });
    return { ...made, note: `, with this node's own ${local}: no registry answers for ${config.Image}` };
  } catch (error) {
    if (hasCode(error, 'IMAGE_NOT_FOUND')) throw refusal;
    throw error;
  }
}

/**
 * Finds the container that an earlier call created, if swarmd or the engine stopped before the response arrived. The
 * container's name contains the task's id.
 */
async function madeBefore(engine: Engine, name: string): Promise<Container | undefined> {
  try {
    return await engine.inspectContainer(name);
  } catch (error) {
    if (hasCode(error, 'CONTAINER_NOT_FOUND')) return undefined;
    throw error;
  }
}
