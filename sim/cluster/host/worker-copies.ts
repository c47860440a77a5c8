/** The sealed backups of the only manager on the workers' disks. Simulated stacks have no filesets. */
import { STATE_FILE } from '../../../model/node/worker-copies.js';
import type { Handlers } from './handlers.js';
import type { Host } from './host.js';

export class WorkerCopies {
  readonly #files = new Map<Host, Buffer>();

  readonly calls = {
    'worker-copy-store': async ({ name }, host, { upload = [] }) => {
      if (name === STATE_FILE) this.#files.set(host, Buffer.concat(await Array.fromAsync(upload)));
      return {};
    },
    'worker-copy-prune': () => ({ names: [STATE_FILE] }),
  } satisfies Partial<Handlers>;

  read(host: Host): Buffer | undefined {
    return this.#files.get(host);
  }
}
