/**
 * The loop that gives a new or returning manager the builds of kept revisions, so that a rollback works after all
 * managers were replaced. Unlike the distributor, it asks only managers, and no deploy waits for it.
 *
 * - Watches: managers.
 * - Writes: nothing.
 */
import type { Millis } from '../../lib/clock.js';
import { messageOf } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { isNearlyFull } from '../../model/usage/disks.js';
import type { Node } from '../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../keyed-loop.js';
import { nodeName } from '../resolve.js';
import type { Watches } from '../store/watches.js';
import type { RecentUse } from '../usage/recent-use.js';
import { neededBuilds } from './cleaner.js';
import { decide, isTrusted, needsOf, type Copy, type Finding, type Need } from './decide.js';
import type { ImageEngines } from './engines.js';

const ALL = '';
/** The images of running services go first. */
const AFTER_CHANGE: Millis = 10_000;
const LATER: Millis = 600_000;
const ONLY_MANAGERS: Need = { services: new Set(), isAwaited: false };

const takesPart = (node: Node): boolean =>
  isTrusted(node) && node.status.state === 'ready' && node.description?.tunnels === true;

interface Options extends LoopOptions {
  engines: ImageEngines;
  measured: Pick<RecentUse, 'ofNode'>;
}

export class RevisionCopier extends KeyedLoop<Options> {
  readonly name = 'revision-copier';

  protected markAll(): void {
    this.markAfter(ALL, AFTER_CHANGE);
  }
  protected readonly watches: Watches = {
    node: (event) => takesPart(event.object) && !(event.action === 'update' && takesPart(event.old)) && this.markAll(),
  };

  protected async reconcile(): Promise<void> {
    const { view } = this.options.store;
    const managers = new Set([...view.nodes.values()].filter(takesPart));
    if (managers.size < 2) return;
    const distributed = needsOf(view);
    for (const image of neededBuilds(view)) {
      if (distributed.has(image)) continue;
      const findings = new Map<string, Finding>();
      for (const node of managers)
        await this.#attempt(node, managers, async () => void findings.set(node.id, await this.#inspect(node, image)));
      const verdicts = decide(view, { image, need: ONLY_MANAGERS, known: { findings, attempts: new Map() } }, 0);
      for (const node of managers) {
        const copy = verdicts.get(node.id)?.copy;
        if (copy) await this.#attempt(node, managers, () => this.#copy(copy));
      }
    }
  }

  /** After a failure, the node is left out of `managers` until the next run. */
  async #attempt(node: Node, managers: Set<Node>, work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.jobs.signal.throwIfAborted();
      const facts = { node: nodeName(node), reason: messageOf(error) };
      this.options.log.warn(facts, 'a manager may lack the images of kept revisions');
      managers.delete(node);
      this.markAfter(ALL, LATER);
    }
  }

  async #inspect({ id }: Node, image: string): Promise<Finding> {
    const ask = (signal: AbortSignal) => this.options.engines.inspect(id, [image], signal);
    const [finding = 'no answer'] = await this.jobs.inTime(limits.image_inspect_ms, ask);
    return finding;
  }

  async #copy(copy: Copy): Promise<void> {
    const { engines, measured } = this.options;
    const disk = measured.ofNode(copy.to)?.engine_disk;
    // Somebody may have removed these images to make room.
    if (disk && isNearlyFull(disk)) return this.markAfter(ALL, LATER);
    await this.jobs.inTime(limits.image_copy_ms, (signal) => engines.copy(copy, signal));
  }
}
