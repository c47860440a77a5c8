/**
 * The leader's loop that copies images which are never pulled from a registry (`--pull never`) to the nodes that need
 * them. It asks the nodes which of these images they have, and stores the result in `Node.images`, which tells the
 * scheduler where tasks may run. Each record there has the image's `presence`, such as `unobtainable` if no trusted
 * node can provide it, and the `obstacle`, if any, that keeps its tasks off the node. decide.ts has the rules.
 */
import { computeBackoffDelay } from '../../../lib/backoff.js';
import type { Millis } from '../../../lib/clock.js';
import { getErrorMessage } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { NodeImage } from '../../../proto/gen/swarm/v1/NodeImage.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Node, Service, Task } from '../../../proto/types.js';
import { commitBatches } from '../../loops/commit-batches.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { getNodeName } from '../../rules/objects/resolve.js';
import type { StoreChange } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import {
  decideImageDistribution,
  isTrustedManager,
  listImageNeeds,
  type ImageCopy,
  type ImageFinding,
  type ImageKnowledge,
  type NodeImageDecision,
} from './decide.js';
import type { ImageEngines } from './engines.js';

/**
 * The loop's work queue has a single key, so that the results of all nodes are stored together. Otherwise the fastest
 * node would get all tasks.
 */
const ONLY_KEY = '';
/** Nodes are polled, since no event reports that a user has loaded or pruned an image on a node. */
const FULL_POLL_INTERVAL: Millis = 300_000;
const RECHECK_INTERVAL: Millis = 10_000;

/** Keyed by image, and then by node id. */
type DecisionsByImage = ReadonlyMap<string, ReadonlyMap<string, NodeImageDecision>>;

export class ImageDistributor extends KeyedLoop<LoopOptions & { engines: ImageEngines }> {
  readonly name = 'image-distributor';
  /**
   * Keyed by image: what each node has reported about it (findings), and how the last copy to each node ended
   * (attempts).
   */
  readonly #knowledge = new Map<string, ImageKnowledge>();
  /** The nodes whose findings may be out of date. */
  readonly #staleNodes = new Set<string>();
  /**
   * The nodes that lack an image for which a task waits. They are queried every RECHECK_INTERVAL, most recently at
   * `#recheckedAt`.
   */
  #nodesToRecheck: readonly string[] = [];
  #recheckedAt: Millis = 0;
  /** When all nodes were last queried. */
  #fullPollAt: Millis = 0;

  override async stop(): Promise<void> {
    await super.stop();
    this.#knowledge.clear();
  }

  protected enqueueAll(): void {
    this.#fullPollAt = this.options.clock.monotonic();
    this.#invalidate([...this.options.store.view.nodes.values()].map(({ id }) => id));
  }
  protected readonly watches: StoreEventHandlers = {
    node: (event) => {
      // Return early: most clusters use no such image, and each run goes through all tasks and nodes.
      if (this.#knowledge.size === 0 && event.object.images.length === 0) return;
      if (event.action !== 'update' || hasRelevantChange(event.old, event.object)) this.#invalidate([event.object.id]);
    },
    service: (event) => {
      const old = event.action === 'update' ? event.old : undefined;
      if (!usesUnpulledImage(event.object) && !(old && usesUnpulledImage(old))) return;
      if (!isSameMessage(old?.spec.task_template, event.object.spec.task_template)) this.enqueueAll();
    },
    task: (event) => {
      if (event.action === 'remove' || !event.object.spec.container_spec.never_pull) return;
      const { status, node_id } = event.object;
      const old = event.action === 'update' ? event.old.status : undefined;
      // A task has not found its image. Query all nodes: a prune rarely affects only one, and workers may be the only
      // sources now.
      if (mayAwaitImage(event.object) && status.err !== '' && old?.err === '') return this.enqueueAll();
      if (old?.state === status.state) return;
      if (status.state === 'rejected') this.#invalidate([node_id]);
      else if (status.state === 'pending') this.enqueue(ONLY_KEY);
    },
  };
  #invalidate(nodeIds: readonly string[]): void {
    for (const id of nodeIds) this.#staleNodes.add(id);
    this.enqueue(ONLY_KEY);
  }

  protected async reconcile(): Promise<void> {
    const { store, clock, engines } = this.options;
    const needs = listImageNeeds(store.view);
    for (const image of this.#knowledge.keys()) if (!needs.has(image)) this.#knowledge.delete(image);
    const isAwaited = needs.values().some((need) => need.isAwaited);
    if (clock.monotonic() >= this.#recheckedAt + RECHECK_INTERVAL) {
      this.#recheckedAt = clock.monotonic();
      for (const id of this.#nodesToRecheck) this.#staleNodes.add(id);
    }
    if (needs.size > 0) {
      if (clock.monotonic() >= this.#fullPollAt + FULL_POLL_INTERVAL) this.enqueueAll();
      this.enqueueAfter(ONLY_KEY, this.#fullPollAt + FULL_POLL_INTERVAL - clock.monotonic());
    }
    this.#forgetStale();
    await Promise.all([...store.view.nodes.values()].map((node) => this.#inspectNode(node, [...needs.keys()])));
    if (this.jobs.signal.aborted) return;

    const now = clock.monotonic();
    const decisions: DecisionsByImage = new Map(
      [...needs].map(([image, need]) => [
        image,
        decideImageDistribution(
          store.view,
          { image, need, known: this.#getKnowledge(image), cached: engines.getCached(image) },
          now,
        ),
      ]),
    );
    const nodeDecisions = [...decisions.values()].flatMap((byNode) => [...byNode]);
    // If no task waits, it is enough to recheck one of the nodes that cannot get an image. The user is advised to push
    // a missing image, which also sends it to the managers, and each recheck queries the managers too.
    const firstUnobtainable = nodeDecisions.filter(([, { presence }]) => presence === 'unobtainable').slice(0, 1);
    this.#nodesToRecheck = (
      isAwaited ? nodeDecisions.filter(([, { shouldRecheck }]) => shouldRecheck) : firstUnobtainable
    ).map(([id]) => id);
    if (this.#nodesToRecheck.length > 0)
      this.enqueueAfter(ONLY_KEY, Math.max(0, this.#recheckedAt + RECHECK_INTERVAL - now));
    for (const [, { copy }] of nodeDecisions) if (copy) this.#startCopy(copy);
    await this.#storeNodeImages(decisions);
    await this.#endHopelessWaits(decisions);
  }

  #getKnowledge(image: string): ImageKnowledge {
    return this.#knowledge.getOrInsertComputed(image, () => ({ findings: new Map(), attempts: new Map() }));
  }
  /**
   * Forgets what the stale nodes have reported, so that they are queried again. Also forgets the managers' findings,
   * since a node that turns out to lack an image needs a source that still has it.
   */
  #forgetStale(): void {
    const { nodes } = this.options.store.view;
    if (this.#staleNodes.size > 0)
      for (const node of nodes.values()) if (isTrustedManager(node)) this.#staleNodes.add(node.id);
    for (const { findings, attempts } of this.#knowledge.values()) {
      for (const id of this.#staleNodes) {
        findings.delete(id);
        if (!nodes.get(id)) attempts.delete(id);
      }
    }
    this.#staleNodes.clear();
  }

  /** Asks the node which of the images it has. */
  async #inspectNode(node: Node, needed: readonly string[]): Promise<void> {
    const { engines, log } = this.options;
    const images = needed.filter((image) => !this.#getKnowledge(image).findings.has(node.id));
    if (images.length === 0 || node.status.state !== 'ready') return;
    let findings: ImageFinding[] = [];
    try {
      findings = await this.jobs.runWithTimeout(limits.image_inspect_ms, (signal) =>
        engines.inspect(node.id, images, signal),
      );
    } catch (error) {
      log.debug(
        { node: getNodeName(node), reason: getErrorMessage(error) },
        'the node does not say which images it has',
      );
    }
    for (const [i, image] of images.entries())
      this.#getKnowledge(image).findings.set(node.id, findings[i] ?? 'no answer');
  }

  #storeNodeImages(decisions: DecisionsByImage): Promise<void> {
    const { store } = this.options;
    const planChange = (node: Node | undefined): StoreChange[] => {
      if (!node) return [];
      const images = buildImageRecords(node, decisions);
      const isSame = isSameMessage(images, node.images);
      return isSame ? [] : [{ action: 'update', kind: 'node', object: { ...node, images } }];
    };
    const changed = [...store.view.nodes.values()].filter((node) => planChange(node).length > 0);
    return commitBatches(store, changed, (view, batch) => batch.flatMap(({ id }) => planChange(view.nodes.get(id))));
  }

  /**
   * A task with `expects_image` waits on its node for a copy of its image. Clears that flag if no source has the image
   * (`unobtainable`), so that the node rejects the task.
   */
  #endHopelessWaits(decisions: DecisionsByImage): Promise<void> {
    const { store } = this.options;
    const isWaitHopeless = (task: Task | undefined): task is Task =>
      task !== undefined &&
      mayAwaitImage(task) &&
      decisions.get(task.spec.container_spec.image)?.get(task.node_id)?.presence === 'unobtainable';
    const tasks = decisions.size === 0 ? [] : [...store.view.tasks.values()].filter(isWaitHopeless);
    return commitBatches(store, tasks, (view, batch) =>
      batch
        .map(({ id }) => view.tasks.get(id))
        .filter(isWaitHopeless)
        .map((task): StoreChange => ({ action: 'update', kind: 'task', object: { ...task, expects_image: false } })),
    );
  }

  /**
   * Does nothing if too many copies are in progress, or if the node must first be queried again, as after the end of a
   * copy to it. The end of each copy triggers the loop.
   */
  #startCopy(copy: ImageCopy): void {
    if (this.#staleNodes.has(copy.to) || this.jobs.has(copy.to) || this.jobs.size >= limits.image_copies_max) return;
    const onEnd = (): void => this.#invalidate([copy.to]);
    this.jobs.start(copy.to, () => this.#copy(copy), onEnd);
  }
  async #copy(copy: ImageCopy): Promise<void> {
    const { store, engines, clock, log } = this.options;
    const [from, to] = [copy.from, copy.to]
      .map((id) => store.view.nodes.get(id))
      .map((node) => node && getNodeName(node));
    const { attempts } = this.#getKnowledge(copy.image);
    log.info({ image: copy.image, from, to }, 'copying an image to a node');
    try {
      await this.jobs.runWithTimeout(limits.image_copy_ms, (signal) => engines.copy(copy, signal));
      attempts.set(copy.to, 'succeeded');
    } catch (error) {
      if (this.jobs.signal.aborted) return;
      const last = attempts.get(copy.to);
      const failures = typeof last === 'object' ? last.failures + 1 : 1;
      const backoff = computeBackoffDelay(failures, limits.image_retry_ms_first, limits.image_retry_ms_max);
      attempts.set(copy.to, { error: getErrorMessage(error), failures, retryAt: clock.monotonic() + backoff });
      log.warn({ image: copy.image, from, to, reason: getErrorMessage(error) }, 'cannot copy an image to a node');
    }
  }
}

/**
 * Returns the new `Node.images`, sorted by name. Without a decision, as for a node that is down, the last record is
 * kept.
 */
function buildImageRecords(node: Node, decisions: DecisionsByImage): NodeImage[] {
  return [...decisions.keys()].sort().flatMap((name) => {
    const last = decisions.get(name)?.get(node.id) ?? node.images.find((image) => image.name === name);
    return last ? [{ name, obstacle: last.obstacle, presence: last.presence }] : [];
  });
}

const mayAwaitImage = ({ expects_image, spec, status: { state } }: Task): boolean =>
  expects_image && spec.container_spec.never_pull && (state === 'preparing' || state === 'ready');

const usesUnpulledImage = ({ spec, previous_spec: previous }: Service): boolean =>
  [spec, previous].some((candidate) => candidate?.task_template.container_spec.never_pull);

/** Whether the node may now have different images, or need different ones. */
const hasRelevantChange = (old: Node, node: Node): boolean =>
  old.status.state !== node.status.state ||
  isTrustedManager(old) !== isTrustedManager(node) ||
  !isSameMessage(old.spec, node.spec) ||
  !isSameMessage(old.description, node.description);
