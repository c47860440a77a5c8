/**
 * The leader's loop that keeps each private image on two nodes, so that tasks can start when the registry is down or
 * its credentials have expired. It also records the digests of each image's configurations from a manager that has the
 * image, so that copies from workers can be verified. The loop's keys are service ids.
 *
 * - Watches: the pull records (`pulled_images`) and credentials of services, their first containers, and nodes that
 *   come or go.
 * - Writes: `PulledImage.configs`.
 */
import { buildFor, hostOf } from '../../../engine/images/answers.js';
import { delayAfter } from '../../../lib/backoff.js';
import type { Cancel, Millis } from '../../../lib/clock.js';
import { messageOf } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { PULLS_LEVEL } from '../../../model/features/table.js';
import { isPulledByDigest, pullRecordOf } from '../../../model/image/pulled.js';
import { hasSecret } from '../../../model/image/registry-login.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import type { Node, Service } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { nodeLevel } from '../../rules/objects/levels.js';
import type { Watches } from '../../store/watches.js';
import { isTrusted } from '../images/decide.js';
import type { ImageOnNode, PullEngines } from './engines.js';
import { loginOf, recording } from './recorder.js';
import { likelyHolders, type ImageSources } from './sources.js';

const HOLDERS = 2;
/** Lets the tasks of a lost node be replaced first. */
const AFTER_NODE_CHANGE: Millis = 10_000;
/** Nodes are polled, since no event reports a prune. */
const CHECK_AGAIN: Millis = 600_000;
/**
 * The first retry comes while a CI job's credentials are still valid. Later retries are rare, since the credentials may
 * have expired.
 */
const retryAfter = (failures: number): Millis =>
  delayAfter(failures, limits.image_retry_ms_first, limits.registry_pause_ms_max, 10);

interface Options extends LoopOptions {
  sources: ImageSources;
  engines: Pick<PullEngines, 'configsOf'>;
  callNode: CallNode;
}

const isPrivate = ({ spec }: Service): boolean => hasSecret(loginOf(spec.task_template));
const recordOf = (service: Service | undefined) => service && pullRecordOf(service, service.spec.task_template);
const pullOf = (service: Service): string => `${recordOf(service)?.name} ${loginOf(service.spec.task_template)}`;

export class SpareImages extends KeyedLoop<Options> {
  readonly name = 'spare-images';
  protected override readonly concurrency = limits.image_copies_max;
  /** For each service, the number of consecutive failures since its image or credentials last changed. */
  readonly #failures = new Map<string, number>();
  /** The services for which a new container need not trigger another run. */
  readonly #settled = new Set<string>();
  #cancelSurvey: Cancel | undefined;

  override async stop(): Promise<void> {
    await super.stop();
    this.#cancelSurvey?.();
    this.#cancelSurvey = undefined;
    this.#failures.clear();
    this.#settled.clear();
  }

  protected enqueueAll(): void {
    const { store, clock } = this.options;
    this.#cancelSurvey ??= clock.after(AFTER_NODE_CHANGE, () => {
      this.#cancelSurvey = undefined;
      this.enqueueEach(store.view.services.values(), (service) => recordOf(service) && this.enqueue(service.id));
    });
  }
  protected readonly watches: Watches = {
    node: (event) =>
      (event.action !== 'update' || event.old.status.state !== event.object.status.state) && this.enqueueAll(),
    service: (event) => {
      const { id, pulled_images } = event.object;
      if (pulled_images.length === 0) return;
      if (event.action === 'update' && pullOf(event.old) === pullOf(event.object)) return;
      this.#failures.delete(id);
      this.#settled.delete(id);
      this.enqueue(id);
    },
    task: (event) => {
      if (event.action !== 'update' || event.old.status.container_status) return;
      const { service_id, node_id, spec, status } = event.object;
      if (!status.container_status || !isPulledByDigest(spec) || this.#settled.has(service_id)) return;
      const { services, nodes } = this.options.store.view;
      const [service, node] = [services.get(service_id), nodes.get(node_id)];
      if (service && node && (isPrivate(service) || isTrusted(node))) this.enqueue(service_id);
    },
  };

  protected async reconcile(id: string): Promise<void> {
    const { store, log } = this.options;
    const service = store.view.services.get(id);
    this.#settled.delete(id);
    if (!service || !recordOf(service) || (!isPrivate(service) && this.#isVerifiable(service))) return;
    const nodes = likelyHolders(store.view, service);
    if (nodes.length < HOLDERS) return;
    const hasWorked = await this.jobs
      .inTime(limits.image_copy_ms, (signal) =>
        isPrivate(service) ? this.#tend(service, nodes, signal) : this.#learnPublic(service, nodes, signal),
      )
      .catch((error: unknown) => {
        this.jobs.signal.throwIfAborted();
        log.warn({ service: service.spec.name, reason: messageOf(error) }, 'cannot keep a spare copy of an image');
        return false;
      });
    const failures = hasWorked ? 0 : (this.#failures.get(id) ?? 0) + 1;
    this.#failures.set(id, failures);
    if (isPrivate(service)) this.enqueueAfter(id, hasWorked ? CHECK_AGAIN : retryAfter(failures));
  }

  /** Queries only managers that have run the image, and only if there are workers whose copies need verification. */
  async #learnPublic(service: Service, nodes: readonly Node[], signal: AbortSignal): Promise<boolean> {
    const { store, sources } = this.options;
    if (nodes.every(isTrusted)) return true;
    const withTasks = new Set(Array.from(store.view.tasks.byService(service.id), ({ node_id }) => node_id));
    for (const { id } of nodes.filter((node) => isTrusted(node) && withTasks.has(node.id))) {
      const holding = await sources.find(id, service.spec.task_template.container_spec.image, signal);
      if (!holding) continue;
      this.#settled.add(service.id);
      return this.#learn(service, holding, signal);
    }
    return true;
  }

  /** Returns false if a node has failed to get or to export the image. */
  async #tend(service: Service, nodes: readonly Node[], signal: AbortSignal): Promise<boolean> {
    const { sources } = this.options;
    const spec = service.spec.task_template;
    const holdings = new Map<Node, ImageOnNode>();
    let isLearned = true;
    const ask = async (node: Node): Promise<void> => {
      const holding = await sources.find(node.id, spec.container_spec.image, signal);
      if (holding) holdings.set(node, holding);
      if (holding && isTrusted(node)) isLearned = await this.#learn(service, holding, signal);
    };
    for (const node of nodes) if (holdings.size < HOLDERS) await ask(node);
    // Only a node that has the image can tell its size.
    const [model] = holdings.values();
    if (!model) return true;
    this.#settled.add(service.id);

    let failures = 0;
    for (const node of nodes) {
      const isNeeded = holdings.size < HOLDERS || (isTrusted(node) && !this.#isVerifiable(service));
      if (!isNeeded || holdings.has(node) || !mayHold(node, service, model)) continue;
      if (!(await this.#hasRoom(node, model, signal))) continue;
      if (await sources.pullOrCopy({ service_id: service.id, spec, run: null }, node.id, signal)) await ask(node);
      else if (++failures === HOLDERS) break; // the cause is probably not on the nodes
    }
    return failures === 0 && isLearned;
  }

  async #hasRoom({ id }: Node, { bytes }: ImageOnNode, signal: AbortSignal): Promise<boolean> {
    const { callNode, log } = this.options;
    try {
      return (await callNode(id, 'image-room', { bytes }, { signal })).fits;
    } catch (error) {
      signal.throwIfAborted();
      log.debug({ node: id, reason: messageOf(error) }, 'the node does not say whether it has room for an image');
      return false;
    }
  }

  #isVerifiable({ id, spec }: Service): boolean {
    return Boolean(pullRecordOf(this.options.store.view.services.get(id), spec.task_template)?.configs.length);
  }

  /**
   * Stores the digests of the image's configurations. Returns false if the manager cannot provide them. With
   * containerd, that takes an export of the whole image.
   */
  async #learn(service: Service, ofManager: ImageOnNode, signal: AbortSignal): Promise<boolean> {
    const { store, engines, log } = this.options;
    if (this.#isVerifiable(service)) return true;
    const configs = await engines.configsOf(ofManager, signal).catch((error: unknown) => {
      signal.throwIfAborted();
      log.warn({ service: service.spec.name, reason: messageOf(error) }, 'cannot read the configuration of an image');
      return [];
    });
    if (configs.length === 0) return false;
    await store.update((view) => {
      const record = pullRecordOf(view.services.get(service.id), service.spec.task_template);
      return record ? recording(view, service.id, { ...record, configs }) : [];
    });
    return true;
  }
}

/** A worker that may not run the service gets neither its credentials nor its image. */
const mayHold = (node: Node, service: Service, { builds }: ImageOnNode): boolean =>
  nodeLevel(node) >= PULLS_LEVEL &&
  buildFor(builds, hostOf(node.description))?.runs === 'natively' &&
  (isTrusted(node) || (node.spec.availability === 'active' && fitsPlacement(node, service)));
