/** Runs a range of clusters on several threads. */
import { Worker } from 'node:worker_threads';
import type { Sweep } from '../sweep.js';
import type { Outcome, Settings } from './simulate.js';

/** Nearly all objects of a cluster die young. With room for them, the collector has little to copy. */
const YOUNG_MB = 192;

export class Tally {
  seeds = 0;
  readonly counts: Record<string, number> = {};
  readonly failed: number[] = [];

  add({ seed, counts, failure }: Outcome): void {
    this.seeds++;
    for (const [name, count] of Object.entries(counts)) this.counts[name] = (this.counts[name] ?? 0) + count;
    if (failure) this.failed.push(seed);
  }
}

/**
 * Runs the seeds in their order, until `failuresMax` have failed or `isEnough`. Calls `onOutcome` after each. Rejects if a worker
 * fails.
 */
export async function sweepClusters(
  { first, seeds, seconds, jobs, failuresMax, world }: Sweep & Pick<Settings, 'world'>,
  onOutcome: (outcome: Outcome, tally: Tally) => void,
  isEnough: (tally: Tally) => boolean = () => false,
): Promise<Tally> {
  const tally = new Tally();
  let next = first;
  const work = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const resourceLimits = { maxYoungGenerationSizeMb: YOUNG_MB };
      const worker = new Worker(new URL('./worker.js', import.meta.url), {
        workerData: { seconds, world },
        resourceLimits,
      });
      const feed = (): void => {
        if (next < first + seeds && tally.failed.length < failuresMax && !isEnough(tally)) worker.postMessage(next++);
        else void worker.terminate();
      };
      worker.on('message', (outcome: Outcome) => {
        tally.add(outcome);
        onOutcome(outcome, tally);
        feed();
      });
      worker.on('error', reject);
      worker.on('exit', () => resolve());
      feed();
    });
  await Promise.all(Array.from({ length: Math.min(jobs, seeds) }, work));
  return tally;
}
