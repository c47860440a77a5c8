/** A worker thread of a sweep of clusters. It answers each seed with its outcome. */
import { parentPort, workerData } from 'node:worker_threads';
import { simulateCluster } from './world.js';

Error.stackTraceLimit = 0; // most errors are foreseen, and the replay of a seed shows the stack of the others

const seconds = workerData as number;
parentPort?.on('message', (seed: number) => {
  void simulateCluster(seed, { seconds }).then((outcome) => parentPort?.postMessage(outcome));
});
