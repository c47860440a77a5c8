/** The entry point of the backup method `freeze` on a node. The rest is imported when a volume uses the method. */
import type { EngineVolume } from '../../engine/archives/volume-folder.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { formatBytes } from '../../lib/format.js';
import { KeyedMutex } from '../../lib/keyed-mutex.js';
import type { FreezeCalls, FreezeVolume } from '../../model/volume/calls/freeze.js';
import { VolumeCallError } from '../../model/volume/calls/volume-error.js';
import type { EvictableCopy } from '../holder/evictor.js';
import { findStandInPath } from '../host-folders/stand-in.js';
import type { NodeCallContext, NodeCallHandlers } from '../server/calls.js';
import { hasCopiesFolder, removeCopiesFolder } from './copy-folder.js';
import type { FreezeDeps, FreezeServiceOptions } from './deps.js';
import type { PrivateCopy } from './private-copy.js';

export class FreezeService {
  readonly #deps: FreezeDeps;
  readonly #volumeMutex = new KeyedMutex();
  /** The rounds that run or wait, with the names of their volumes. */
  readonly #rounds = new Map<AbortController, string[]>();

  constructor({ volumeGuard, findReadyCheck, holder, clock, random, log }: FreezeServiceOptions) {
    const state = { copies: new Map(), containerMutex: new KeyedMutex() };
    this.#deps = { volumeGuard, findReadyCheck, holder, clock, random, log, ...state };
  }

  get calls(): NodeCallHandlers<keyof FreezeCalls> {
    return {
      'freeze-measure': (request, context) =>
        this.#runRound([request.volume], context, async (round) =>
          (await import('./round.js')).measureChanges(this.#deps, request, round),
        ),
      'freeze-refresh': (request, context) =>
        this.#runRound([request.volume], context, async (round) =>
          (await import('./round.js')).refreshCopy(this.#deps, request, round),
        ),
      'freeze-copy': (request, context) =>
        this.#runRound(request.volumes, context, async (round) =>
          (await import('./round.js')).freezeCopies(this.#deps, request, round),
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
      if (!keep.includes(volume.Name) && (hasCopiesFolder(volume) || findStandInPath(volume) !== undefined))
        await this.#volumeMutex.run([volume.Name], async () => {
          await removeCopiesFolder(volume);
          if (findStandInPath(volume) !== undefined) await volumeGuard.engine.removeUnused(volume.Name);
        });
  }

  listCopies(): EvictableCopy[] {
    return [...this.#deps.copies.values()]
      .filter((copy) => copy.exists)
      .map((copy) => ({
        folder: copy.path,
        ...copy.use,
        isBudgeted: Boolean(copy.budget),
        remove: () => this.#evict(copy),
      }));
  }

  /**
   * Ends the freezes of an earlier swarmd whose timers were killed with it. Starts to remove its copies, which would be
   * made anew anyway, and would count in no budget until then.
   */
  async thawLeftovers(): Promise<void> {
    const { volumeGuard, containerMutex } = this.#deps;
    const volumes = (await volumeGuard.engine.listLocalVolumes()).filter(hasCopiesFolder);
    if (volumes.length === 0) return;
    const { listWriters } = await import('./writers.js');
    for (const { id, freezer } of await listWriters(
      volumeGuard.engine,
      volumes.map(({ Name }) => Name),
    ))
      if (freezer) await containerMutex.run([id], () => freezer.release());
    this.#removeUnknownCopies(volumes).catch((error: unknown) => this.#logFailure(error));
  }

  async #removeUnknownCopies(volumes: readonly EngineVolume[]): Promise<void> {
    for (const volume of volumes)
      await this.#volumeMutex.run([volume.Name], async () => {
        if (!this.#deps.copies.has(volume.Name)) await removeCopiesFolder(volume);
      });
  }

  #runRound<Result>(
    volumes: readonly FreezeVolume[],
    context: NodeCallContext,
    work: (context: NodeCallContext) => Promise<Result>,
  ): Promise<Result> {
    const [names, round] = [volumes.map(({ name }) => name), new AbortController()];
    this.#rounds.set(round, names);
    return this.#volumeMutex
      .run(names, () => work({ ...context, signal: AbortSignal.any([context.signal, round.signal]) }))
      .catch((error: unknown) => {
        round.signal.throwIfAborted();
        throw error;
      })
      .finally(() => {
        this.#rounds.delete(round);
        void this.#deps.holder.watchDisks();
      });
  }

  /** A round may take minutes, which a filling disk does not have. */
  #evict({ volume, use }: PrivateCopy): Promise<void> {
    const { Name: name } = volume;
    const error = swarmError('FREEZE_NO_SPACE', { name, needed: formatBytes(use.bytes), spare: formatBytes(0) });
    for (const [round, names] of this.#rounds) if (names.includes(name)) round.abort(new VolumeCallError(name, error));
    return this.#volumeMutex.run([name], () => {
      this.#deps.copies.delete(name);
      return removeCopiesFolder(volume);
    });
  }

  #logFailure(error: unknown): void {
    this.#deps.log.warn({ reason: getErrorMessage(error) }, 'cannot remove a private copy');
  }
}
