/** The entry point of the backup method `freeze` on a node. The rest is imported when a volume uses the method. */
import { swarmError } from '../../lib/errors.js';
import { KeyedMutex } from '../../lib/keyed-mutex.js';
import type { FreezeCalls } from '../../model/volume/calls/freeze.js';
import type { NodeCallHandlers } from '../server/calls.js';
import { hasCopiesFolder, removeCopiesFolder } from './copy-folder.js';
import type { FreezeDeps, FreezeServiceOptions } from './deps.js';

export class FreezeService {
  readonly #deps: FreezeDeps;
  readonly #volumeMutex = new KeyedMutex();

  constructor({ volumeGuard, findReadyCheck, clock, random }: FreezeServiceOptions) {
    this.#deps = { volumeGuard, findReadyCheck, clock, random, copies: new Map(), containerMutex: new KeyedMutex() };
  }

  get calls(): NodeCallHandlers<keyof FreezeCalls> {
    return {
      'freeze-refresh': (request, context) =>
        this.#volumeMutex.run([request.volume.name], async () =>
          (await import('./round.js')).refreshCopy(this.#deps, request, context),
        ),
      'freeze-copy': (request, context) =>
        this.#volumeMutex.run(
          request.volumes.map(({ name }) => name),
          async () => (await import('./round.js')).freezeCopies(this.#deps, request, context),
        ),
      'freeze-clean': ({ keep }) => this.removeCopies(keep).then(() => ({})),
    };
  }

  /** Returns the folder and the list of project files of a frozen copy. Throws FREEZE_DISTURBED if it is gone. */
  getFrozenCopy(name: string, id: string): { folder: string; seed: string } {
    const copy = this.#deps.copies.get(name);
    if (copy?.frozen?.id === id && copy.exists) return { folder: copy.path, seed: copy.frozen.seed };
    throw swarmError('FREEZE_DISTURBED', { name, why: 'it was changed or removed after the freeze' });
  }

  /** Removes the private copies of all volumes but those in `keep`. */
  async removeCopies(keep: readonly string[] = []): Promise<void> {
    const { volumeGuard, copies } = this.#deps;
    for (const name of copies.keys()) if (!keep.includes(name)) copies.delete(name);
    for (const volume of await volumeGuard.engine.listLocalVolumes())
      if (!keep.includes(volume.Name) && hasCopiesFolder(volume))
        await this.#volumeMutex.run([volume.Name], () => removeCopiesFolder(volume));
  }

  /** Ends the freezes of an earlier swarmd whose timers were killed with it. */
  async thawLeftovers(): Promise<void> {
    const { volumeGuard, containerMutex } = this.#deps;
    const volumes = (await volumeGuard.engine.listLocalVolumes()).filter(hasCopiesFolder).map(({ Name }) => Name);
    if (volumes.length === 0) return;
    const { listWriters } = await import('./writers.js');
    for (const { id, freezer } of await listWriters(volumeGuard.engine, volumes))
      if (freezer) await containerMutex.run([id], () => freezer.release());
  }
}
