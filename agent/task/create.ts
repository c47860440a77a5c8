/**
 * Creates a task's container, and pulls its image if necessary. A digest always means the same image, so the node pulls
 * it only if the image is missing. The image behind a tag may change, so the node pulls it each time, as Docker does.
 * If that fails, or the registry does not answer, the node uses the image that it has. If the node lacks an image with
 * a digest, it can use a copy of that image from another node.
 */
import { hasCode, ignoreCodes, SwarmError, swarmError } from '../../lib/errors.js';
import { toImageCopyName } from '../../model/image/pulled.js';
import { isNameTaken } from '../engine/docker-errors.js';
import type { ContainerDetails, ContainerConfig, Engine } from '../engine/engine.js';
import { getImageUploadCommand } from '../../model/image/built.js';
import { selectRegistryLogin } from '../../model/image/registry-login.js';
import type { ContainerSpec } from '../../proto/types.js';
import type { ConcurrencyLimiter } from './concurrency-limiter.js';
import {
  isImmutableImage,
  isPullStillRunning,
  isRegistryUnreachable,
  withoutDigest,
  type ImageCoordinator,
} from './images.js';

export interface ContainerCreationDeps {
  engine: Engine;
  images: Pick<ImageCoordinator, 'pull' | 'pullUnlessUnresponsive'>;
  /** Limits the number of concurrent calls to the engine. */
  limiter: ConcurrencyLimiter;
  /** Whether to pull the image, and the credentials for that. */
  spec: Pick<ContainerSpec, 'image' | 'never_pull' | 'pull_options'>;
  /** Whether the managers send a copy of the image if the node cannot pull it. */
  expectsImage?: boolean;
  /** Waits for the work, and returns whether it finished before the task was cancelled. */
  whileWanted: (work: Promise<void>) => Promise<boolean>;
}

export interface CreatedTaskContainer {
  container: ContainerDetails;
  /** A suffix for the task's status messages: "" or ", with …". */
  note: string;
  /** The engine's warnings, or "". */
  warning: string;
}

type PullImage = ImageCoordinator['pull'];

/**
 * Returns undefined if the task was cancelled during a pull. Throws the engine's errors, IMAGE_NOT_FOUND with a
 * registry's reason, and NAME_STILL_USED while the engine is still creating the container for an earlier call whose
 * response was lost.
 */
export async function createTaskContainer(
  deps: ContainerCreationDeps,
  config: ContainerConfig,
): Promise<CreatedTaskContainer | undefined> {
  const { images } = deps;
  try {
    return await createWithPull(deps, config, (...args) => images.pullUnlessUnresponsive(...args));
  } catch (error) {
    if (!isPullStillRunning(error)) throw error;
    return createWithPull(deps, config, (...args) => images.pull(...args)); // no local image, so wait for the pull
  }
}

async function createWithPull(
  deps: ContainerCreationDeps,
  config: ContainerConfig,
  pull: PullImage,
): Promise<CreatedTaskContainer | undefined> {
  /**
   * An image with a tag is pulled now. An image with a digest is not pulled yet ('not yet'), but only if the creation
   * fails for lack of it. 'called off' means that the task was cancelled. If `pullResult` is an error, it is thrown
   * later, and only if the node turns out to lack the image.
   */
  const pullResult = deps.spec.never_pull
    ? createNotCopiedError(config.Image, deps)
    : isImmutableImage(config.Image)
      ? 'not yet'
      : await pullTag(deps, config.Image, pull);
  if (pullResult === 'called off') return undefined;
  try {
    return await createFromLocalImage(deps, config);
  } catch (error) {
    const existing = hasCode(error, 'ENGINE_REFUSED')
      ? await deps.engine.inspectContainer(config.name).catch(ignoreCodes('CONTAINER_NOT_FOUND'))
      : undefined;
    if (existing) return { container: existing, note: '', warning: '' };
    if (isNameTaken(error))
      throw swarmError('NAME_STILL_USED', { action: 'creating container failed' }, { cause: error });
    if (!hasCode(error, 'IMAGE_NOT_FOUND')) throw error;
    if (pullResult instanceof SwarmError) throw pullResult;
    return pullAndCreate(deps, config, pull);
  }
}

/** Returns the error for a missing image of a service with `never_pull`. Such an image must be copied to the node. */
const createNotCopiedError = (image: string, { expectsImage }: ContainerCreationDeps): SwarmError =>
  expectsImage
    ? swarmError('IMAGE_AWAITED', { image })
    : swarmError('IMAGE_NOT_FOUND', {
        image,
        detail: `the service never pulls it. Copy it to the nodes with "${getImageUploadCommand(image)}"`,
      });

/**
 * Resolves to 'called off' if the task was cancelled, and to the error if the pull failed. The error matters only if
 * the node does not have the image either.
 */
async function pullTag(deps: ContainerCreationDeps, image: string, pull: PullImage) {
  try {
    return (await deps.whileWanted(pull(image, selectRegistryLogin(image, deps.spec)))) ? 'pulled' : 'called off';
  } catch (error) {
    if (error instanceof SwarmError && error.code === 'IMAGE_NOT_FOUND') return error;
    throw error;
  }
}

async function createContainer(
  { engine, limiter }: ContainerCreationDeps,
  config: ContainerConfig,
): Promise<CreatedTaskContainer> {
  const { id, warnings } = await limiter.run(() => engine.createContainer(config), { urgent: false });
  const initialState = {
    state: 'created',
    pid: 0,
    hasRestartPolicy: false,
    exitCode: 0,
    endedAt: 0,
    endedWithEngine: false,
    oomKilled: false,
    error: '',
    health: 'none',
  } as const;
  const container = { id, labels: config.Labels, ...initialState, ports: [], addresses: [], tty: config.Tty ?? false };
  return { container, note: '', warning: warnings.join(' ') };
}

/**
 * Creates the container without a pull. If the node lacks the image and the task expects a copy from another node,
 * tries that copy, which has a different image name.
 */
async function createFromLocalImage(
  deps: ContainerCreationDeps,
  config: ContainerConfig,
): Promise<CreatedTaskContainer> {
  try {
    return await createContainer(deps, config);
  } catch (error) {
    if (!hasCode(error, 'IMAGE_NOT_FOUND') || !deps.expectsImage || deps.spec.never_pull) throw error;
    const created = await createContainer(deps, { ...config, Image: toImageCopyName(config.Image) });
    return { ...created, note: ', with a copy of its image from another node' };
  }
}

async function pullAndCreate(
  deps: ContainerCreationDeps,
  config: ContainerConfig,
  pull: PullImage,
): Promise<CreatedTaskContainer | undefined> {
  try {
    if (!(await deps.whileWanted(pull(config.Image, selectRegistryLogin(config.Image, deps.spec))))) return undefined;
  } catch (error) {
    if (isRegistryUnreachable(error)) return createWithoutRegistry(deps, config, error);
    throw error;
  }
  return createContainer(deps, config);
}

/** Called when no registry answers for the digest. Uses the node's image with that tag, like `--no-resolve-image`. */
async function createWithoutRegistry(
  deps: ContainerCreationDeps,
  config: ContainerConfig,
  pullError: SwarmError,
): Promise<CreatedTaskContainer> {
  const local = withoutDigest(config.Image);
  if (local === undefined) throw pullError;
  try {
    const created = await createContainer(deps, { ...config, Image: local });
    return { ...created, note: `, with this node's own ${local}: no registry answers for ${config.Image}` };
  } catch (error) {
    if (hasCode(error, 'IMAGE_NOT_FOUND')) throw pullError;
    throw error;
  }
}
