/** Runs seeds side by side. */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { runJob, type JobOptions, type JobResult } from './job.js';

/** Nearly all objects of a simulation die young. With room for them, the collector has little to copy. */
const YOUNG_MB = 192;

/** Calls `onResult` after each seed, until `takeSeed` returns undefined. */
export async function search(
  jobs: number,
  options: JobOptions,
  takeSeed: () => number | undefined,
  onResult: (result: JobResult) => void,
): Promise<void> {
  const work = async (): Promise<void> => {
    // A simulation needs a thread of its own. Real hosts are processes already.
    const worker = jobs > 1 && !options.isReal ? startWorker(options) : undefined;
    for (let seed = takeSeed(); seed !== undefined; seed = takeSeed()) {
      worker?.postMessage(seed);
      onResult(worker ? ((await once(worker, 'message'))[0] as JobResult) : await runJob(seed, options));
    }
    await worker?.terminate();
  };
  await Promise.all(Array.from({ length: jobs }, work));
}

const startWorker = (workerData: JobOptions): Worker =>
  new Worker(new URL('./worker.js', import.meta.url), {
    workerData,
    resourceLimits: { maxYoungGenerationSizeMb: YOUNG_MB },
  });
