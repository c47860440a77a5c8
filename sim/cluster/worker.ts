/** A worker thread of a sweep of clusters. It answers each seed with its outcome. */
import { parentPort, workerData } from 'node:worker_threads';
import { simulateCluster, type Settings } from './simulate.js';

Error.stackTraceLimit = 0; // most errors are foreseen, and the replay of a seed shows the stack of the others

const settings = workerData as Settings;
parentPort?.on('message', (seed: number) => {
  void simulateCluster(seed, settings).then((outcome) => parentPort?.postMessage(outcome));
});
