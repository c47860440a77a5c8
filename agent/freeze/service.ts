/** The entry point of the backup method `freeze` on a node. The rest is imported when a volume uses the method. */
import type { EngineVolume } from '../../engine/archives/volume-folder.js';
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { KeyedMutex } from '../../lib/keyed-mutex.js';
import { limits } from '../../lib/limits.js';
import type { FreezeCalls, FreezeVolume } from '../../model/volume/calls/freeze.js';
import type { BudgetedFolder } from '../holder/budget.js';
import { findStandInPath } from '../host-folders/stand-in.js';
import type { NodeCallHandlers } from '../server/calls.js';
import { hasCopiesFolder, removeCopiesFolder } from './copy-folder.js';
import type { FreezeDeps, FreezeServiceOptions } from './deps.js';
import type { PrivateCopy } from './private-copy.js';

export class FreezeService {
  readonly #deps: FreezeDeps;
  readonly #volumeMutex = new KeyedMutex();
  /** Runs only while there are copies for the built-in target. */
  readonly #diskWatcher: BackgroundWorker;

  constructor({ volumeGuard, findReadyCheck, openBudget, clock, random, log }: FreezeServiceOptions) {
    const state = { copies: new Map(), containerMutex: new KeyedMutex() };
    this.#deps = { volumeGuard, findReadyCheck, openBudget, clock, random, log, ...state };
    this.#diskWatcher = new BackgroundWorker({ clock, run: () => this.#watchDisks() }).start('idle');
  }

  get calls(): NodeCallHandlers<keyof FreezeCalls> {
    return {
      'freeze-measure': (request, context) =>
        this.#runRound([request.volume], async () =>
          (await import('./round.js')).measureChanges(this.#deps, request, context),
        ),
      'freeze-refresh': (request, context) =>
        this.#runRound([request.volume], async () =>
          (await import('./round.js')).refreshCopy(this.#deps, request, context),
        ),
      'freeze-copy': (request, context) =>
        this.#runRound(request.volumes, async () =>
          (await import('./round.js')).freezeCopies(this.#deps, request, context),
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

  listBudgetedCopies(): BudgetedFolder[] {
    return this.#listBudgeted().map(({ path, bytes }) => ({ folder: path, bytes }));
  }

  /** Removes copies for the built-in target, the largest first, while their disk is over its budget. */
  async shrinkToBudget(): Promise<void> {
    const { copies, log } = this.#deps;
    const isInExcess = (copy: PrivateCopy): boolean => (copy.budget?.measure(copy.path).excessBytes ?? 0) > 0;
    for (const copy of this.#listBudgeted().sort((a, b) => b.bytes - a.bytes)) {
      const { Name: name } = copy.volume;
      if (!isInExcess(copy)) continue;
      await this.#volumeMutex.run([name], async () => {
        if (copies.get(name) !== copy || !isInExcess(copy)) return;
        copies.delete(name);
        log.warn({ volume: name }, 'the disk is filling, so a private copy for backups is removed');
        await removeCopiesFolder(copy.volume);
      });
    }
  }

  close(): void {
    void this.#diskWatcher.stop();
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

  #runRound<Result>(volumes: readonly FreezeVolume[], work: () => Promise<Result>): Promise<Result> {
    const names = volumes.map(({ name }) => name);
    return this.#volumeMutex.run(names, work).finally(() => this.#diskWatcher.wake());
  }

  #listBudgeted(): PrivateCopy[] {
    return [...this.#deps.copies.values()].filter((copy) => copy.budget && copy.exists);
  }

  async #watchDisks(): Promise<NextRun> {
    await this.shrinkToBudget().catch((error: unknown) => this.#logFailure(error));
    return this.#listBudgeted().length > 0 ? limits.held_disk_check_ms : 'idle';
  }

  #logFailure(error: unknown): void {
    this.#deps.log.warn({ reason: getErrorMessage(error) }, 'cannot remove a private copy');
  }
}
