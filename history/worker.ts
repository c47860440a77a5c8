/** A thread of a search. It answers each seed with its result. */
import { parentPort, workerData } from 'node:worker_threads';
import { runJob, type JobOptions } from './job.js';

Error.stackTraceLimit = 0; // most errors are foreseen, and the replay of a seed shows the stack of the others

parentPort?.on('message', (seed: number) => {
  void runJob(seed, workerData as JobOptions).then((result) => parentPort?.postMessage(result));
});
