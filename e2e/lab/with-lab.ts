import { Lab, type LabOptions } from './lab.js';
import { stopSignal } from './signals.js';

/** `ending` aborts before the lab is removed. After a signal, that happens while the work still runs. */
type LabWork<T> = (lab: Lab, ending: AbortSignal) => Promise<T>;

let stopped: Promise<NodeJS.Signals> | undefined;

/** For programs: runs `work` in a new lab, and removes the lab afterwards. Ctrl-C ends the work with an error. */
export async function withLab<T>(options: Omit<LabOptions, 'owned'>, work: LabWork<T>): Promise<T> {
  stopped ??= stopSignal();
  const lab = await Lab.up({ ...options, owned: true });
  const ending = new AbortController();
  try {
    return await Promise.race([
      stopped.then((signal) => Promise.reject(new Error(`ended by ${signal}`))),
      work(lab, ending.signal),
    ]);
  } finally {
    ending.abort();
    await lab.down();
  }
}
