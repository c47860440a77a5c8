/** A worker thread of a sweep of clusters. It answers each seed with its outcome. */
import { parentPort, workerData } from 'node:worker_threads';
import { simulateCluster } from './world.js';

const seconds = workerData as number;
parentPort?.on('message', (seed: number) => {
  void simulateCluster(seed, { seconds }).then((outcome) => parentPort?.postMessage(outcome));
});
