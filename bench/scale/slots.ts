import type { Run } from '../../e2e/fleet/orders.js';

/** Finds tasks that were started twice, by what the nodes have done. */
export class Slots {
  /** The last start or stop of each slot's latest task. */
  readonly #latest = new Map<string, Run>();
  readonly #updated = new Set<string>();

  /** The slot may get one new task, after its present one has stopped. */
  expectUpdate(slot: string): void {
    this.#updated.add(slot);
  }

  /** Returns a line for each start without a cause. `lost`: the nodes that have no power. */
  take(runs: readonly Run[], lost: ReadonlySet<string>): string[] {
    const twice: string[] = [];
    for (const run of runs.toSorted((a, b) => a.at - b.at)) {
      const before = this.#latest.get(run.slot);
      if (run.what === 'stopped' && before?.taskId !== run.taskId) continue;
      this.#latest.set(run.slot, run);
      if (run.what === 'stopped' || !before || lost.has(before.node)) continue;
      if (before.what === 'started') twice.push(`${run.slot} on ${before.node} and ${run.node}`);
      else if (!this.#updated.delete(run.slot)) twice.push(`${run.slot} again on ${run.node}`);
    }
    return twice;
  }
}
