/**
 * Manages this node's staging volumes (model/volume/calls/staging.ts). A staging volume receives the data of a volume
 * that is moved from another node or restored from a backup. No task sees it until it is complete and is "adopted": its
 * data replaces the data of the real volume.
 *
 * This class owns the volumes with STAGING_LABEL, and all containers that mount such a volume.
 * The managers drive it by remote calls, and it never removes a staging volume that such a call is using.
 */
import type { EngineVolume } from '../../engine/archives/volume-folder.js';
import { checkNewVolumeName } from '../../engine/archives/volume-name.js';
import type { Cancel, Clock } from '../../lib/clock.js';
import { createNoSpaceError, DiskClaims, type DiskShortage } from '../../lib/disk-reserve.js';
import { readDiskSpace } from '../../lib/disk.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import type { MovedSeed } from '../../model/project/calls.js';
import type { StagingCalls } from '../../model/volume/calls/staging.js';
import { exportSeed, importSeed } from '../project/seed-record.js';
import type { NodeCallHandlers } from '../server/calls.js';
import { StagingAdopter } from './adoption.js';
import { withCleanup, type VolumeEngine } from './engine.js';
import type { VolumeGuard } from './volume-guard.js';

/** Label of a staging volume. Its value is the name of the volume that the data is for. */
const STAGING_LABEL = 'com.docker.swarm.staging-for';

export interface StagingNames {
  volume: string;
  staging: string;
}

export interface StagingWrite {
  /** What is copied, for the error. */
  name: string;
  /** The folder of the staging volume. */
  folder: string;
  /** The expected growth, or 0 if it is unknown. */
  bytes: number;
  signal: AbortSignal;
  createError?: ((shortage: DiskShortage) => Error) | undefined;
}

export class StagingVolumeManager {
  /** Resolves when the removals that run in the background have finished. */
  pendingRemovals = Promise.resolve();
  /** Writes the marks of volumes, and tracks copies into volumes that were interrupted. */
  readonly #volumeGuard: VolumeGuard;
  readonly #engine: VolumeEngine;
  readonly #adopter: StagingAdopter;
  readonly #clock: Clock;
  readonly #log: Log;
  /** Names of the staging volumes that a call is using. */
  readonly #inUse = new Set<string>();
  /** The staging volumes that wait for their next call, each with the timer for its removal. */
  readonly #idleTimers = new Map<string, Cancel>();
  readonly #diskClaims = new DiskClaims();

  constructor(work: VolumeGuard, { clock, log }: { clock: Clock; log: Log }) {
    this.#volumeGuard = work;
    this.#engine = work.engine;
    this.#adopter = new StagingAdopter(work, clock);
    this.#clock = clock;
    this.#log = log;
  }

  /**
   * The handlers of the managers' remote calls. `staging-adopt` replaces the real volume's data, and returns as
   * `setAside` the name of the volume that keeps the old data. It also writes the volume's `mark` and its `seed` (the
   * list of the files that a deploy has put into it).
   */
  get calls(): NodeCallHandlers<keyof StagingCalls> {
    return {
      'staging-adopt': async ({ labels, mark, seed: movedSeed, ...names }, { signal }) => {
        const { seed, setAside } = await this.resume(names, async (filled) => ({
          seed: movedSeed ?? exportSeed(filled),
          setAside: await this.#adopter.adopt(filled, { name: names.volume, labels }, signal),
        }));
        this.removeInBackground(names.staging);
        if (seed) await this.#importSeedRecord(names.volume, seed);
        if (mark === undefined) await this.#volumeGuard.removeNotice(names.volume);
        return { setAside, ...(mark !== undefined && (await this.#volumeGuard.mark(names.volume, mark))) };
      },
      'staging-create': (names) => this.fill(names, () => Promise.resolve({})),
      'staging-discard': async ({ volume }) => {
        await this.#discard(volume);
        return {};
      },
    };
  }

  /**
   * Writes the volume's "seed": the list of the files that a deploy has put into it. A failure is only logged, since
   * the data is already in place. Without the list, all files count as written by tasks, which loses no data.
   */
  async #importSeedRecord(name: string, seed: MovedSeed): Promise<void> {
    try {
      const volume = await this.#engine.findVolume(name);
      if (volume) await importSeed(volume, seed);
    } catch (error) {
      this.#log.warn({ volume: name, err: getErrorMessage(error) }, 'cannot record the project files of a volume');
    }
  }

  /**
   * Creates an empty staging volume, and runs `fill`, which must flush the data to disk. Removes the volume if that
   * fails. The staging volumes of earlier attempts are removed first, since they take space.
   */
  async fill<Result>(names: StagingNames, fill: (volume: EngineVolume) => Promise<Result>): Promise<Result> {
    checkNewVolumeName(names.staging);
    await this.#discard(names.volume);
    const createOptions = { Name: names.staging, Labels: { [STAGING_LABEL]: names.volume } };
    return withCleanup(
      () => this.#use(names, async () => fill(await this.#engine.create(createOptions))),
      () => this.pendingRemovals,
    );
  }

  /** Like `fill`, for a staging volume that an earlier call has filled. Throws STAGING_GONE. */
  async resume<Result>(names: StagingNames, use: (volume: EngineVolume) => Promise<Result>): Promise<Result> {
    const goneError = swarmError('STAGING_GONE', { name: names.volume });
    if (!this.#idleTimers.has(names.staging)) throw goneError;
    return this.#use(names, async () => {
      const volume = await this.#engine.findVolume(names.staging);
      if (!volume) throw goneError;
      return use(volume);
    });
  }

  /** Runs a write into a staging volume, and keeps it from the disk's reserve. Throws COPY_NO_SPACE by default. */
  withDiskReserve<Result>(
    { name, folder, bytes, signal, createError }: StagingWrite,
    write: (signal: AbortSignal) => Promise<Result>,
  ): Promise<Result> {
    createError ??= (shortage) => createNoSpaceError(name, bytes, shortage);
    const space = () => readDiskSpace(folder);
    return this.#diskClaims.run({ clock: this.#clock, space, bytes, signal, createError }, write);
  }

  /**
   * Reverts interrupted adoptions, and starts removing the staging volumes that an earlier swarmd has left. Must run
   * before any task starts.
   */
  async removeLeftovers(): Promise<void> {
    for (const volume of await this.#engine.listLocalVolumes({ label: STAGING_LABEL })) {
      if (this.#inUse.has(volume.Name) || this.#idleTimers.has(volume.Name)) continue;
      await this.#adopter.revert(volume, volume.Labels?.[STAGING_LABEL] ?? '');
      this.removeInBackground(volume.Name);
    }
  }

  close(): void {
    for (const cancel of this.#idleTimers.values()) cancel();
    this.#idleTimers.clear();
  }

  async #use<Result>({ volume, staging }: StagingNames, work: () => Promise<Result>): Promise<Result> {
    if (this.#inUse.has(staging)) throw swarmError('VOLUME_AWAITED', { name: volume });
    this.#cancelIdleTimer(staging);
    this.#inUse.add(staging);
    try {
      const result = await work();
      const cancel = this.#clock.after(limits.staging_idle_ms, () => this.removeInBackground(staging));
      this.#idleTimers.set(staging, cancel);
      return result;
    } catch (error) {
      this.removeInBackground(staging);
      throw error;
    } finally {
      this.#inUse.delete(staging);
    }
  }

  async #discard(volume: string): Promise<void> {
    await this.pendingRemovals;
    for (const { Name: name, Labels: labels } of await this.#engine.listLocalVolumes({ label: STAGING_LABEL }))
      if (labels?.[STAGING_LABEL] === volume && !this.#inUse.has(name)) await this.#remove(name);
  }

  /** Removing a large volume takes long. After a failure, `removeLeftovers` tries again. */
  removeInBackground(name: string): void {
    this.#cancelIdleTimer(name);
    this.pendingRemovals = this.pendingRemovals
      .then(() => this.#remove(name))
      .catch((error: unknown) =>
        this.#log.warn({ volume: name, reason: getErrorMessage(error) }, 'cannot remove a staging volume'),
      );
  }

  async #remove(name: string): Promise<void> {
    this.#cancelIdleTimer(name);
    const staging = await this.#engine.findVolume(name);
    const volume = staging?.Labels?.[STAGING_LABEL];
    if (!staging || volume === undefined) return;
    // First wait for the recovery of interrupted operations, since a half-done adoption needs the staging volume. Keep
    // the staging volume if a failed copy has left the real volume without its data ("unfilled"), and that data is
    // here.
    await this.#volumeGuard.recoveryDone;
    if ((await this.#volumeGuard.findUnfilled(volume))?.from === name) return;
    await this.#adopter.revert(staging, volume);
    for (const { Id: id } of await this.#engine.listContainers({ volume: name }, true))
      await this.#engine.forceRemoveContainer(id);
    await this.#engine.remove(name);
  }

  #cancelIdleTimer(name: string): void {
    this.#idleTimers.get(name)?.();
    this.#idleTimers.delete(name);
  }
}
