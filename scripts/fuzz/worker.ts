/** The thread that checks inputs until it is told to stop. supervisor.ts watches it. */
import { parentPort, workerData } from 'node:worker_threads';
import { checkInput } from './inputs.js';
import { loadTarget } from './targets.js';

export interface Job {
  name: string;
  seed: number;
  /** Shared between the threads: the number of the present input. */
  index: Int32Array;
  /** Shared too: not zero if no further input should begin. */
  stop: Int32Array;
}

const { name, seed, index, stop } = workerData as Job;
const target = await loadTarget(name);
parentPort?.postMessage('loaded'); // the minutes count from here
for (Atomics.store(index, 0, 0); Atomics.load(stop, 0) === 0; Atomics.add(index, 0, 1))
  await checkInput(target, seed, Atomics.load(index, 0));
