import { Lab, type LabOptions } from './lab.js';
import { stopSignal } from './signals.js';

let stopped: Promise<NodeJS.Signals> | undefined;

/** For programs: runs `work` in a new lab, and removes the lab afterwards. Ctrl-C ends the work with an error. */
export async function withLab<T>(options: Omit<LabOptions, 'owned'>, work: (lab: Lab) => Promise<T>): Promise<T> {
  stopped ??= stopSignal();
  const lab = await Lab.up({ ...options, owned: true });
  try {
    return await Promise.race([stopped.then((signal) => Promise.reject(new Error(`ended by ${signal}`))), work(lab)]);
  } finally {
    await lab.down();
  }
}
