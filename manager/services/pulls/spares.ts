/**
 * The leader's loop that keeps each private image (one that needs a registry login) on two nodes, so that tasks can
 * start when the registry is down or its credentials have expired. The loop's queue keys are service ids.
 *
 * Nodes can copy images from each other, and a copy from a worker must be verified. So the loop also asks a manager
 * that has the image for the digests of its configuration blobs. It stores them in the service's pull record: the
 * stored proof that the service's credentials give access to the image.
 *
 * - Watches: the pull records (`pulled_images`) and credentials of services, their first containers, and nodes that
 *   come or go.
 * - Writes: `PulledImage.configs`.
 */
import { choosePlatformImage, getHostPlatform } from '../../../engine/images/platforms.js';
import { computeBackoffDelay } from '../../../lib/backoff.js';
import type { Cancel, Millis } from '../../../lib/clock.js';
import { getErrorMessage } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { isPulledByDigest, findPullRecord } from '../../../model/image/pulled.js';
import { hasLoginSecret } from '../../../model/image/registry-login.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import type { Node, Service } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { isTrustedManager } from '../images/decide.js';
import type { ImageOnNode, PullEngines } from './engines.js';
import { getTaskLogin, storePullRecord } from './recorder.js';
import { listLikelyImageSources, type ImageSources } from './sources.js';

const NODES_WITH_IMAGE_MIN = 2;
/** Lets the tasks of a lost node be replaced first. */
const NODE_CHANGE_DELAY: Millis = 10_000;
/** Nodes are polled, since no event reports that a user has pruned an image. */
const RECHECK_INTERVAL: Millis = 600_000;
/**
 * The first retry comes soon, while short-lived registry credentials, such as a CI job's, are still valid. Later
 * retries are rare, since the credentials may have expired.
 */
const computeRetryDelay = (failures: number): Millis =>
  computeBackoffDelay(failures, limits.image_retry_ms_first, limits.registry_pause_ms_max, 10);

interface Options extends LoopOptions {
  sources: ImageSources;
  engines: Pick<PullEngines, 'listConfigDigests'>;
  callNode: CallNode;
}

const hasPrivateImage = ({ spec }: Service): boolean => hasLoginSecret(getTaskLogin(spec.task_template));
const findCurrentPullRecord = (service: Service | undefined) =>
  service && findPullRecord(service, service.spec.task_template);
/** Returns a text that changes when the service's image or registry login changes. */
const getPullKey = (service: Service): string =>
  `${findCurrentPullRecord(service)?.name} ${getTaskLogin(service.spec.task_template)}`;

export class SpareImageKeeper extends KeyedLoop<Options> {
  readonly name = 'spare-images';
  protected override readonly concurrency = limits.image_copies_max;
  /** For each service, the number of consecutive failures since its image or credentials last changed. */
  readonly #failures = new Map<string, number>();
  /**
   * The services whose image was found on a node. For these, a new container need not trigger another reconciliation.
   */
  readonly #servicesWithFoundImage = new Set<string>();
  #cancelRecheckAll: Cancel | undefined;

  override async stop(): Promise<void> {
    await super.stop();
    this.#cancelRecheckAll?.();
    this.#cancelRecheckAll = undefined;
    this.#failures.clear();
    this.#servicesWithFoundImage.clear();
  }

  protected enqueueAll(): void {
    const { store, clock } = this.options;
    this.#cancelRecheckAll ??= clock.after(NODE_CHANGE_DELAY, () => {
      this.#cancelRecheckAll = undefined;
      this.enqueueEach(
        store.view.services.values(),
        (service) => findCurrentPullRecord(service) && this.enqueue(service.id),
      );
    });
  }
  protected readonly watches: StoreEventHandlers = {
    node: (event) =>
      (event.action !== 'update' || event.old.status.state !== event.object.status.state) && this.enqueueAll(),
    service: (event) => {
      const { id, pulled_images } = event.object;
      if (pulled_images.length === 0) return;
      if (event.action === 'update' && getPullKey(event.old) === getPullKey(event.object)) return;
      this.#failures.delete(id);
      this.#servicesWithFoundImage.delete(id);
      this.enqueue(id);
    },
    task: (event) => {
      if (event.action !== 'update' || event.old.status.container_status) return;
      const { service_id, node_id, spec, status } = event.object;
      if (!status.container_status || !isPulledByDigest(spec) || this.#servicesWithFoundImage.has(service_id)) return;
      const { services, nodes } = this.options.store.view;
      const [service, node] = [services.get(service_id), nodes.get(node_id)];
      if (service && node && (hasPrivateImage(service) || isTrustedManager(node))) this.enqueue(service_id);
    },
  };

  protected async reconcile(id: string): Promise<void> {
    const { store, log } = this.options;
    const service = store.view.services.get(id);
    this.#servicesWithFoundImage.delete(id);
    if (!service || !findCurrentPullRecord(service) || (!hasPrivateImage(service) && this.#isVerifiable(service)))
      return;
    const nodes = listLikelyImageSources(store.view, service);
    if (nodes.length < NODES_WITH_IMAGE_MIN) return;
    const hasSucceeded = await this.jobs
      .runWithTimeout(limits.image_copy_ms, (signal) =>
        hasPrivateImage(service)
          ? this.#ensureSpares(service, nodes, signal)
          : this.#recordPublicConfigs(service, nodes, signal),
      )
      .catch((error: unknown) => {
        this.jobs.signal.throwIfAborted();
        log.warn(
          { service: service.spec.name, reason: getErrorMessage(error) },
          'cannot keep a spare copy of an image',
        );
        return false;
      });
    const failures = hasSucceeded ? 0 : (this.#failures.get(id) ?? 0) + 1;
    this.#failures.set(id, failures);
    if (hasPrivateImage(service)) this.enqueueAfter(id, hasSucceeded ? RECHECK_INTERVAL : computeRetryDelay(failures));
  }

  /**
   * Records the configuration digests of a public image. Queries only managers that have run the image, and only if
   * there are workers whose copies need verification.
   */
  async #recordPublicConfigs(service: Service, nodes: readonly Node[], signal: AbortSignal): Promise<boolean> {
    const { store, sources } = this.options;
    if (nodes.every(isTrustedManager)) return true;
    const withTasks = new Set(Array.from(store.view.tasks.byService(service.id), ({ node_id }) => node_id));
    for (const { id } of nodes.filter((node) => isTrustedManager(node) && withTasks.has(node.id))) {
      const imageOnNode = await sources.find(id, service.spec.task_template.container_spec.image, signal);
      if (!imageOnNode) continue;
      this.#servicesWithFoundImage.add(service.id);
      return this.#recordConfigs(service, imageOnNode, signal);
    }
    return true;
  }

  /**
   * Has further nodes pull or copy a private image, until two have it. Returns false if a node has failed to get or to
   * export the image.
   */
  async #ensureSpares(service: Service, nodes: readonly Node[], signal: AbortSignal): Promise<boolean> {
    const { sources } = this.options;
    const spec = service.spec.task_template;
    const nodesWithImage = new Map<Node, ImageOnNode>();
    let areConfigsRecorded = true;
    const inspect = async (node: Node): Promise<void> => {
      const imageOnNode = await sources.find(node.id, spec.container_spec.image, signal);
      if (imageOnNode) nodesWithImage.set(node, imageOnNode);
      if (imageOnNode && isTrustedManager(node))
        areConfigsRecorded = await this.#recordConfigs(service, imageOnNode, signal);
    };
    for (const node of nodes) if (nodesWithImage.size < NODES_WITH_IMAGE_MIN) await inspect(node);
    // Only a node that has the image can tell its size.
    const [knownImage] = nodesWithImage.values();
    if (!knownImage) return true;
    this.#servicesWithFoundImage.add(service.id);

    let failures = 0;
    for (const node of nodes) {
      const isNeeded =
        nodesWithImage.size < NODES_WITH_IMAGE_MIN || (isTrustedManager(node) && !this.#isVerifiable(service));
      if (!isNeeded || nodesWithImage.has(node) || !mayHoldImage(node, service, knownImage)) continue;
      if (!(await this.#hasRoom(node, knownImage, signal))) continue;
      if (await sources.pullOrCopy({ service_id: service.id, spec, run: null }, node.id, signal)) await inspect(node);
      else if (++failures === NODES_WITH_IMAGE_MIN) break; // the cause is probably not on the nodes
    }
    return failures === 0 && areConfigsRecorded;
  }

  async #hasRoom({ id }: Node, { bytes }: ImageOnNode, signal: AbortSignal): Promise<boolean> {
    const { callNode, log } = this.options;
    try {
      return (await callNode(id, 'image-room', { bytes }, { signal })).fits;
    } catch (error) {
      signal.throwIfAborted();
      log.debug({ node: id, reason: getErrorMessage(error) }, 'the node does not say whether it has room for an image');
      return false;
    }
  }

  /** Whether the digests for verifying a copy of the service's image are stored. */
  #isVerifiable({ id, spec }: Service): boolean {
    return Boolean(findPullRecord(this.options.store.view.services.get(id), spec.task_template)?.configs.length);
  }

  /**
   * Stores the digests of the image's configurations. Returns false if the manager cannot provide them. With
   * containerd, that takes an export of the whole image.
   */
  async #recordConfigs(service: Service, managerImage: ImageOnNode, signal: AbortSignal): Promise<boolean> {
    const { store, engines, log } = this.options;
    if (this.#isVerifiable(service)) return true;
    const configs = await engines.listConfigDigests(managerImage, signal).catch((error: unknown) => {
      signal.throwIfAborted();
      log.warn(
        { service: service.spec.name, reason: getErrorMessage(error) },
        'cannot read the configuration of an image',
      );
      return [];
    });
    if (configs.length === 0) return false;
    await store.update((view) => {
      const record = findPullRecord(view.services.get(service.id), service.spec.task_template);
      return record ? storePullRecord(view, service.id, { ...record, configs }) : [];
    });
    return true;
  }
}

/**
 * Whether a node may get a spare copy. The image must have a build for its platform. A worker that may not run the
 * service gets neither its credentials nor its image.
 */
const mayHoldImage = (node: Node, service: Service, { builds }: ImageOnNode): boolean =>
  choosePlatformImage(builds, getHostPlatform(node.description))?.runs === 'natively' &&
  (isTrustedManager(node) || (node.spec.availability === 'active' && fitsPlacement(node, service)));
