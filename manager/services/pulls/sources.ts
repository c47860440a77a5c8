/**
 * Gets an image onto a node, from its registry or from another node. This covers the images of services that have a
 * pull record (the proof that the registry has granted the service access to the image), and system images (the reverse
 * proxy, and the backup tool restic), which the cluster pins to a digest.
 */
import { choosePlatformImage, getHostPlatform } from '../../../engine/images/platforms.js';
import type { Millis } from '../../../lib/clock.js';
import { getErrorMessage } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import { toImageCopyName, findPullRecord } from '../../../model/image/pulled.js';
import { getImageDigest } from '../../../model/image/reference.js';
import { findSystemImage, resolveSystemImage } from '../../../model/image/system-images.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import type { SystemImage } from '../../../proto/gen/swarm/v1/SystemImage.js';
import type { Node, Service, Task } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { LoopOptions } from '../../loops/keyed-loop.js';
import type { StoreView } from '../../store/kinds.js';
import { isTrustedManager } from '../images/decide.js';
import type { ImageOnNode, PullEngines } from './engines.js';
import { getTaskLogin } from './recorder.js';

interface Options extends Pick<LoopOptions, 'store' | 'clock' | 'log'> {
  engines: PullEngines;
  callNode: CallNode;
}

/**
 * Each attempt transfers the whole image. After this many failures the cause is most likely on the target node, such as
 * a full disk.
 */
const FAILED_COPIES_MAX = 3;

/**
 * Identifies a version of a service, as a task does. A one-off task that `swarm run` has started from a service's
 * specification names that service in `run`.
 */
type ServiceVersion = Pick<Task, 'service_id' | 'spec' | 'run'>;

interface RequestedImage {
  /** The image with its digest, unless it is a system image that is not pinned. */
  image: string;
  login: string;
  /**
   * The digests of the OCI image configurations that are known to be genuine (`PulledImage.configs`). Workers are not
   * trusted, so a copy from a worker must match one of them. If the list is empty, only managers are sources.
   */
  configs: readonly string[];
  /** Undefined for a system image. */
  service?: Service;
  /** An additional tag for the image after the pull. It is the same tag that a copy from another node would have. */
  tagAs?: string;
}

function toRequestedImage(view: StoreView, { service_id, run, spec }: ServiceVersion): RequestedImage | undefined {
  const service = view.services.get(run?.service_id ?? service_id);
  const record = findPullRecord(service, spec);
  return (
    service &&
    record && { image: spec.container_spec.image, login: getTaskLogin(spec), configs: record.configs, service }
  );
}

type SystemImagePin = Pick<SystemImage, 'pin' | 'configs'>;

const toRequestedSystemImage = ({ pin, configs }: SystemImagePin): RequestedImage => ({
  image: pin,
  login: '',
  configs,
  tagAs: toImageCopyName(pin),
});

export const isReadyManager = (node: Node): boolean => isTrustedManager(node) && node.status.state === 'ready';

/**
 * Returns the reachable nodes (ready, and new enough to open `tunnels` to managers) that most likely have the image:
 * first the managers, then nodes with tasks of the service, then nodes that meet its constraints.
 */
export function listLikelyImageSources(view: StoreView, service: Service | undefined): Node[] {
  const withTasks = new Set(Array.from(service ? view.tasks.byService(service.id) : [], ({ node_id }) => node_id));
  const rank = (node: Node): number =>
    isTrustedManager(node) ? 0 : withTasks.has(node.id) ? 1 : service && fitsPlacement(node, service) ? 2 : 3;
  return [...view.nodes.values()]
    .filter(({ status }) => status.state === 'ready')
    .map((node) => ({ node, rank: rank(node) }))
    .sort((a, b) => a.rank - b.rank || (a.node.id < b.node.id ? -1 : 1))
    .slice(0, limits.image_sources_max)
    .map(({ node }) => node);
}

/** The methods log failures on nodes, and throw only when their signal is aborted. */
export class ImageSources {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  find(nodeId: string, image: string, signal: AbortSignal): Promise<ImageOnNode | undefined> {
    return this.#tryStep({ step: 'inspect', image, nodeId, ms: limits.image_inspect_ms, signal }, (timeoutSignal) =>
      this.#options.engines.find(nodeId, image, timeoutSignal),
    );
  }

  /** Returns whether the node has the image afterwards. Does nothing for a service without a pull record. */
  async pullOrCopy(version: ServiceVersion, nodeId: string, signal: AbortSignal): Promise<boolean> {
    const requested = toRequestedImage(this.#options.store.view, version);
    if (!requested) return false;
    return (
      (await this.find(nodeId, requested.image, signal)) !== undefined || this.#pullThenCopy(requested, nodeId, signal)
    );
  }

  /** Like `pullOrCopy`, but does not try to pull. */
  async copy(version: ServiceVersion, to: string, signal: AbortSignal): Promise<boolean> {
    const requested = toRequestedImage(this.#options.store.view, version);
    return requested !== undefined && this.#copy(requested, to, signal);
  }

  /** Returns the image as the node has it afterwards, or undefined if it could not be supplied. */
  async pullOrCopySystemImage(
    pinned: SystemImagePin,
    nodeId: string,
    signal: AbortSignal,
  ): Promise<ImageOnNode | undefined> {
    const requested = toRequestedSystemImage(pinned);
    const find = () => this.find(nodeId, requested.image, signal);
    return (await find()) ?? ((await this.#pullThenCopy(requested, nodeId, signal)) ? find() : undefined);
  }

  /**
   * Gets a system image onto a node. `image` is its name in the cluster's settings. Returns the name under which the
   * node has the image afterwards, or undefined if the node must try to pull it itself.
   */
  async supplySystemImage(
    image: string,
    nodeId: string,
    { mayPull, signal }: { mayPull: boolean; signal: AbortSignal },
  ): Promise<string | undefined> {
    const { store, engines } = this.#options;
    const node = store.view.nodes.get(nodeId);
    if (node?.status.state !== 'ready') return undefined;
    const name = resolveSystemImage(store.view.cluster(), image);
    const step = { step: 'inspect', image, nodeId, ms: limits.image_inspect_ms, signal };
    const state = await this.#tryStep(step, async (timeoutSignal) => {
      const imageOnNode = await engines.find(nodeId, name, timeoutSignal);
      return imageOnNode ?? ((await engines.hasName(nodeId, name, timeoutSignal)) ? 'incomplete' : 'missing');
    });
    if (typeof state !== 'string') return state?.name;

    const pinned = findSystemImage(store.view.cluster(), image);
    if (pinned && mayPull && state === 'missing')
      return (await this.pullOrCopySystemImage(pinned, nodeId, signal))?.name;
    // A digest that is not pinned is not copied: no node would look for the copy, and the image cleaner would remove
    // it.
    if (!pinned && getImageDigest(image) !== '') return undefined;
    const requested = pinned ? toRequestedSystemImage(pinned) : { image, login: '', configs: [] };
    if (!(await this.#copy(requested, nodeId, signal))) return undefined;
    return (await this.find(nodeId, requested.image, signal))?.name;
  }

  async #pullThenCopy(requested: RequestedImage, nodeId: string, signal: AbortSignal): Promise<boolean> {
    const { image, login, tagAs } = requested;
    const request = { image, login, neverPull: false, ...(tagAs && { tagAs }) };
    await this.#tryStep({ step: 'pull', image, nodeId, ms: limits.image_copy_ms, signal }, (timeoutSignal) =>
      this.#options.callNode(nodeId, 'image-prepare', request, { signal: timeoutSignal }),
    );
    return this.#copy(requested, nodeId, signal);
  }

  async #copy({ image, configs, service }: RequestedImage, to: string, signal: AbortSignal): Promise<boolean> {
    const { store, engines } = this.#options;
    const { view } = store;
    const target = view.nodes.get(to);
    if (!target) return false;
    if (await this.find(to, image, signal)) return true;
    let failures = 0;
    for (const node of listLikelyImageSources(view, service)) {
      if (node.id === to || (!isTrustedManager(node) && configs.length === 0)) continue;
      const from = await this.find(node.id, image, signal);
      /**
       * The platform variant of the image to copy. 'perhaps' means that it is not certain to run on the target node.
       */
      const choice = from && choosePlatformImage(from.builds, getHostPlatform(target.description));
      if (!from || !choice || choice.runs === 'perhaps') continue;
      const accepted = isTrustedManager(node) ? 'any' : configs;
      const isCopied = await this.#tryStep(
        { step: 'copy', image, nodeId: node.id, ms: limits.image_copy_ms, signal },
        (timeoutSignal) =>
          engines.copy({ image, from, build: choice.build, accepted, to }, timeoutSignal).then(() => true),
      );
      if (isCopied) return true;
      if (++failures === FAILED_COPIES_MAX) break;
    }
    return false;
  }

  async #tryStep<Result>(
    {
      step,
      image,
      nodeId,
      ms,
      signal,
    }: { step: string; image: string; nodeId: string; ms: Millis; signal: AbortSignal },
    work: (signal: AbortSignal) => Promise<Result>,
  ): Promise<Result | undefined> {
    const { clock, log } = this.#options;
    try {
      return await runWithTimeout(clock, { ms, signal }, work);
    } catch (error) {
      signal.throwIfAborted();
      log.info({ image, node: nodeId, reason: getErrorMessage(error) }, `cannot ${step} an image`);
      return undefined;
    }
  }
}
