/**
 * The leader's loop that copies images which are never pulled from a registry (`--pull never`) to the nodes that need
 * them. It asks the nodes which of these images they have, and stores the result in `Node.images`, which tells the
 * scheduler where tasks may run. decide.ts has the rules.
 */
import { delayAfter } from '../../../lib/backoff.js';
import type { Millis } from '../../../lib/clock.js';
import { messageOf } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { NodeImage } from '../../../proto/gen/swarm/v1/NodeImage.js';
import { sameMessage } from '../../../proto/objects.js';
import type { Node, Service, Task } from '../../../proto/types.js';
import { commitBatches } from '../../loops/commit-batches.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { nodeName } from '../../rules/objects/resolve.js';
import type { StoreChange } from '../../store/types.js';
import type { Watches } from '../../store/watches.js';
import { decide, isTrusted, needsOf, type Copy, type Finding, type Knowledge, type Verdict } from './decide.js';
import type { ImageEngines } from './engines.js';

/**
 * The loop has a single key, so that the results of all nodes are stored together. Otherwise the fastest node would get
 * all tasks.
 */
const ALL = '';
/** Nodes are polled, since no event reports that a user has loaded or pruned an image on a node. */
const ASK_AGAIN: Millis = 300_000;
const ASK_AGAIN_IF_AWAITED: Millis = 10_000;

/** Keyed by image, and then by node id. */
type Verdicts = ReadonlyMap<string, ReadonlyMap<string, Verdict>>;

export class ImageDistributor extends KeyedLoop<LoopOptions & { engines: ImageEngines }> {
  readonly name = 'image-distributor';
  /** Keyed by image. */
  readonly #known = new Map<string, Knowledge>();
  /** The nodes whose findings may be out of date. */
  readonly #stale = new Set<string>();
  /**
   * The nodes that lack an image which is waited for. They are queried every RECHECK_INTERVAL, most recently at
   * `#recheckedAt`.
   */
  #lacking: readonly string[] = [];
  #askedAt: Millis = 0;
  /** When all nodes were last queried. */
  #surveyedAt: Millis = 0;

  override async stop(): Promise<void> {
    await super.stop();
    this.#known.clear();
  }

  protected enqueueAll(): void {
    this.#surveyedAt = this.options.clock.monotonic();
    this.#askAgain([...this.options.store.view.nodes.values()].map(({ id }) => id));
  }
  protected readonly watches: Watches = {
    node: (event) => {
      // Return early: most clusters use no such image, and each run goes through all tasks and nodes.
      if (this.#known.size === 0 && event.object.images.length === 0) return;
      if (event.action !== 'update' || hasChanged(event.old, event.object)) this.#askAgain([event.object.id]);
      // A manager of an older version drops `Node.images` when it writes a node.
      else if (event.object.images.length < event.old.images.length) this.enqueue(ALL);
    },
    service: (event) => {
      const old = event.action === 'update' ? event.old : undefined;
      if (!hasLocalImage(event.object) && !(old && hasLocalImage(old))) return;
      if (!sameMessage(old?.spec.task_template, event.object.spec.task_template)) this.enqueueAll();
    },
    task: (event) => {
      if (event.action === 'remove' || !event.object.spec.container_spec.never_pull) return;
      const { status, node_id } = event.object;
      const old = event.action === 'update' ? event.old.status : undefined;
      // A task has not found its image. Query all nodes: a prune rarely affects only one, and workers may be the only
      // sources now.
      if (mayAwaitImage(event.object) && status.err !== '' && old?.err === '') return this.enqueueAll();
      if (old?.state === status.state) return;
      if (status.state === 'rejected') this.#askAgain([node_id]);
      else if (status.state === 'pending') this.enqueue(ALL);
    },
  };
  #askAgain(nodeIds: readonly string[]): void {
    for (const id of nodeIds) this.#stale.add(id);
    this.enqueue(ALL);
  }

  protected async reconcile(): Promise<void> {
    const { store, clock, engines } = this.options;
    const needs = needsOf(store.view);
    for (const image of this.#known.keys()) if (!needs.has(image)) this.#known.delete(image);
    const isAwaited = [...needs.values()].some((need) => need.isAwaited);
    if (clock.monotonic() >= this.#askedAt + ASK_AGAIN_IF_AWAITED) {
      this.#askedAt = clock.monotonic();
      for (const id of this.#lacking) this.#stale.add(id);
    }
    if (needs.size > 0) {
      if (clock.monotonic() >= this.#surveyedAt + ASK_AGAIN) this.enqueueAll();
      this.enqueueAfter(ALL, this.#surveyedAt + ASK_AGAIN - clock.monotonic());
    }
    this.#forgetStale();
    await Promise.all([...store.view.nodes.values()].map((node) => this.#ask(node, [...needs.keys()])));
    if (this.jobs.signal.aborted) return;

    const now = clock.monotonic();
    const verdicts: Verdicts = new Map(
      [...needs].map(([image, need]) => [
        image,
        decide(store.view, { image, need, known: this.#of(image), cached: engines.cached(image) }, now),
      ]),
    );
    const all = [...verdicts.values()].flatMap((byNode) => [...byNode]);
    // If no task waits, rechecking one node is enough. A user who follows the advice for a missing image also sends it
    // to the managers, and they are part of every query.
    const firstInNeed = all.filter(([, { presence }]) => presence === 'unobtainable').slice(0, 1);
    this.#lacking = (isAwaited ? all.filter(([, { isOpen }]) => isOpen) : firstInNeed).map(([id]) => id);
    if (this.#lacking.length > 0) this.enqueueAfter(ALL, Math.max(0, this.#askedAt + ASK_AGAIN_IF_AWAITED - now));
    for (const [, { copy }] of all) if (copy) this.#begin(copy);
    await this.#record(verdicts);
    await this.#endWaits(verdicts);
  }

  #of(image: string): Knowledge {
    const known = this.#known.get(image) ?? { findings: new Map(), attempts: new Map() };
    this.#known.set(image, known);
    return known;
  }
  /**
   * Also forgets the managers' findings, since a node that turns out to lack an image needs a source that still has it.
   */
  #forgetStale(): void {
    const { nodes } = this.options.store.view;
    if (this.#stale.size > 0) for (const node of nodes.values()) if (isTrusted(node)) this.#stale.add(node.id);
    for (const { findings, attempts } of this.#known.values()) {
      for (const id of this.#stale) {
        findings.delete(id);
        if (!nodes.get(id)) attempts.delete(id);
      }
    }
    this.#stale.clear();
  }

  async #ask(node: Node, needed: readonly string[]): Promise<void> {
    const { engines, log } = this.options;
    const images = needed.filter((image) => !this.#of(image).findings.has(node.id));
    if (images.length === 0 || node.status.state !== 'ready') return;
    let findings: Finding[] = [];
    try {
      if (node.description?.tunnels)
        findings = await this.jobs.inTime(limits.image_inspect_ms, (signal) =>
          engines.inspect(node.id, images, signal),
        );
    } catch (error) {
      log.debug({ node: nodeName(node), reason: messageOf(error) }, 'the node does not say which images it has');
    }
    for (const [i, image] of images.entries()) this.#of(image).findings.set(node.id, findings[i] ?? 'no answer');
  }

  #record(verdicts: Verdicts): Promise<void> {
    const { store } = this.options;
    const changeOf = (node: Node | undefined): StoreChange[] => {
      if (!node) return [];
      const images = imagesOf(node, verdicts);
      const isSame = sameMessage(images, node.images);
      return isSame ? [] : [{ action: 'update', kind: 'node', object: { ...node, images } }];
    };
    const changed = [...store.view.nodes.values()].filter((node) => changeOf(node).length > 0);
    return commitBatches(store, changed, (view, batch) => batch.flatMap(({ id }) => changeOf(view.nodes.get(id))));
  }

  /** Clears `expects_image` of tasks that wait for an unobtainable image, so that their nodes reject them. */
  #endWaits(verdicts: Verdicts): Promise<void> {
    const { store } = this.options;
    const waitsInVain = (task: Task | undefined): task is Task =>
      task !== undefined &&
      mayAwaitImage(task) &&
      verdicts.get(task.spec.container_spec.image)?.get(task.node_id)?.presence === 'unobtainable';
    const tasks = verdicts.size === 0 ? [] : [...store.view.tasks.values()].filter(waitsInVain);
    return commitBatches(store, tasks, (view, batch) =>
      batch
        .map(({ id }) => view.tasks.get(id))
        .filter(waitsInVain)
        .map((task): StoreChange => ({ action: 'update', kind: 'task', object: { ...task, expects_image: false } })),
    );
  }

  /**
   * Does nothing if too many copies are in progress, or if a copy to that node has just ended. The end of each copy
   * triggers the loop.
   */
  #begin(copy: Copy): void {
    if (this.#stale.has(copy.to) || this.jobs.has(copy.to) || this.jobs.size >= limits.image_copies_max) return;
    const onEnd = (): void => this.#askAgain([copy.to]);
    this.jobs.start(copy.to, () => this.#copy(copy), onEnd);
  }
  async #copy(copy: Copy): Promise<void> {
    const { store, engines, clock, log } = this.options;
    const [from, to] = [copy.from, copy.to].map((id) => store.view.nodes.get(id)).map((node) => node && nodeName(node));
    const { attempts } = this.#of(copy.image);
    log.info({ image: copy.image, from, to }, 'copying an image to a node');
    try {
      await this.jobs.inTime(limits.image_copy_ms, (signal) => engines.copy(copy, signal));
      attempts.set(copy.to, 'succeeded');
    } catch (error) {
      if (this.jobs.signal.aborted) return;
      const last = attempts.get(copy.to);
      const failures = typeof last === 'object' ? last.failures + 1 : 1;
      const pause = delayAfter(failures, limits.image_retry_ms_first, limits.image_retry_ms_max);
      attempts.set(copy.to, { error: messageOf(error), failures, retryAt: clock.monotonic() + pause });
      log.warn({ image: copy.image, from, to, reason: messageOf(error) }, 'cannot copy an image to a node');
    }
  }
}

/**
 * Returns the new `Node.images`, sorted by name. Without a decision, as for a node that is down, the last record is
 * kept.
 */
function imagesOf(node: Node, verdicts: Verdicts): NodeImage[] {
  return [...verdicts.keys()].sort().flatMap((name) => {
    const last = verdicts.get(name)?.get(node.id) ?? node.images.find((image) => image.name === name);
    return last ? [{ name, obstacle: last.obstacle, presence: last.presence }] : [];
  });
}

const mayAwaitImage = ({ expects_image, spec, status: { state } }: Task): boolean =>
  expects_image && spec.container_spec.never_pull && (state === 'preparing' || state === 'ready');

const hasLocalImage = ({ spec, previous_spec: previous }: Service): boolean =>
  [spec, previous].some((each) => each?.task_template.container_spec.never_pull);

/** Whether the node may now have different images, or need different ones. */
const hasChanged = (old: Node, node: Node): boolean =>
  old.status.state !== node.status.state ||
  isTrusted(old) !== isTrusted(node) ||
  !sameMessage(old.spec, node.spec) ||
  !sameMessage(old.description, node.description);
