/**
 * Manages this node's staging volumes (model/volume/calls/staging.ts). A staging volume receives the data of a move or
 * a restore. No task sees it until it is complete and is "adopted": its data replaces the data of the real volume.
 *
 * Owns: the volumes with STAGING_LABEL, and all containers that mount such a volume.
 * Never: removes a staging volume that a call is using.
 */
import type { EngineVolume } from '../../engine/archives/volume-folder.js';
import { checkNewVolumeName } from '../../engine/archives/volume-name.js';
import type { Cancel, Clock } from '../../lib/clock.js';
import { messageOf, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import type { MovedSeed } from '../../model/project/calls.js';
import type { StagingCalls } from '../../model/volume/calls/staging.js';
import { exportSeed, importSeed } from '../project/seed-record.js';
import type { CallHandlers } from '../server/calls.js';
import { Adoption } from './adoption.js';
import { tidying, type VolumeEngine } from './engine.js';
import type { VolumeWork } from './work.js';

/** Label of a staging volume. Its value is the name of the volume that the data is for. */
const STAGING_LABEL = 'com.docker.swarm.staging-for';

export interface StagingNames {
  volume: string;
  staging: string;
}

export class Staging {
  /** Resolves when the removals that run in the background have finished. */
  swept = Promise.resolve();
  readonly #work: VolumeWork;
  readonly #engine: VolumeEngine;
  readonly #adoption: Adoption;
  readonly #clock: Clock;
  readonly #log: Log;
  /** Names of the staging volumes that a call is using. */
  readonly #used = new Set<string>();
  /** The staging volumes that wait for their next call, each with the timer for its removal. */
  readonly #idle = new Map<string, Cancel>();

  constructor(work: VolumeWork, { clock, log }: { clock: Clock; log: Log }) {
    this.#work = work;
    this.#engine = work.engine;
    this.#adoption = new Adoption(work, clock);
    this.#clock = clock;
    this.#log = log;
  }

  get calls(): CallHandlers<keyof StagingCalls> {
    return {
      'staging-adopt': async ({ labels, mark, seed: moved, ...names }, { signal }) => {
        const { seed, setAside } = await this.resume(names, async (filled) => ({
          seed: moved ?? exportSeed(filled),
          setAside: await this.#adoption.adopt(filled, { name: names.volume, labels }, signal),
        }));
        this.#sweep(names.staging);
        if (seed) await this.#keepSeed(names.volume, seed);
        return { setAside, ...(mark !== undefined && (await this.#work.mark(names.volume, mark))) };
      },
      'staging-create': (names) => this.fill(names, () => Promise.resolve({})),
      'staging-discard': async ({ volume }) => {
        await this.#discard(volume);
        return {};
      },
    };
  }

  /**
   * Writes the list of the volume's project files. A failure is only logged: the data is already in place, and without
   * the record all of it counts as written by tasks, which loses nothing.
   */
  async #keepSeed(name: string, seed: MovedSeed): Promise<void> {
    try {
      const volume = await this.#engine.named(name);
      if (volume) await importSeed(volume, seed);
    } catch (error) {
      this.#log.warn({ volume: name, err: messageOf(error) }, 'cannot record the project files of a volume');
    }
  }

  /**
   * Creates an empty staging volume, and runs `fill`, which must flush the data to disk. Removes the volume if that
   * fails. The staging volumes of earlier attempts are removed first, since they take space.
   */
  async fill<Result>(names: StagingNames, fill: (volume: EngineVolume) => Promise<Result>): Promise<Result> {
    checkNewVolumeName(names.staging);
    await this.#discard(names.volume);
    const create = { Name: names.staging, Labels: { [STAGING_LABEL]: names.volume } };
    return tidying(
      () => this.#use(names, async () => fill(await this.#engine.create(create))),
      () => this.swept,
    );
  }

  /** Like `fill`, for a staging volume that an earlier call has filled. Throws STAGING_GONE. */
  async resume<Result>(names: StagingNames, use: (volume: EngineVolume) => Promise<Result>): Promise<Result> {
    const gone = swarmError('STAGING_GONE', { name: names.volume });
    if (!this.#idle.has(names.staging)) throw gone;
    return this.#use(names, async () => {
      const volume = await this.#engine.named(names.staging);
      if (!volume) throw gone;
      return use(volume);
    });
  }

  /**
   * Reverts interrupted adoptions, and starts removing the staging volumes that an earlier swarmd has left. Must run
   * before any task starts.
   */
  async removeLeft(): Promise<void> {
    for (const volume of await this.#engine.local({ label: STAGING_LABEL })) {
      if (this.#used.has(volume.Name) || this.#idle.has(volume.Name)) continue;
      await this.#adoption.revert(volume, volume.Labels?.[STAGING_LABEL] ?? '');
      this.#sweep(volume.Name);
    }
  }

  close(): void {
    for (const cancel of this.#idle.values()) cancel();
    this.#idle.clear();
  }

  async #use<Result>({ volume, staging }: StagingNames, work: () => Promise<Result>): Promise<Result> {
    if (this.#used.has(staging)) throw swarmError('VOLUME_AWAITED', { name: volume });
    this.#forget(staging);
    this.#used.add(staging);
    try {
      const result = await work();
      const cancel = this.#clock.after(limits.staging_idle_ms, () => this.#sweep(staging));
      this.#idle.set(staging, cancel);
      return result;
    } catch (error) {
      this.#sweep(staging);
      throw error;
    } finally {
      this.#used.delete(staging);
    }
  }

  async #discard(volume: string): Promise<void> {
    await this.swept;
    for (const { Name: name, Labels: labels } of await this.#engine.local({ label: STAGING_LABEL }))
      if (labels?.[STAGING_LABEL] === volume && !this.#used.has(name)) await this.#remove(name);
  }

  /** Removing a large volume takes long. After a failure, `removeLeftovers` tries again. */
  #sweep(name: string): void {
    this.#forget(name);
    this.swept = this.swept
      .then(() => this.#remove(name))
      .catch((error: unknown) =>
        this.#log.warn({ volume: name, reason: messageOf(error) }, 'cannot remove a staging volume'),
      );
  }

  async #remove(name: string): Promise<void> {
    this.#forget(name);
    const staging = await this.#engine.named(name);
    const volume = staging?.Labels?.[STAGING_LABEL];
    if (!staging || volume === undefined) return;
    // An adoption that is half done needs the staging volume.
    await this.#work.finished;
    if ((await this.#work.findUnfilled(volume))?.from === name) return;
    await this.#adoption.revert(staging, volume);
    for (const { Id: id } of await this.#engine.containers({ volume: name }, true)) await this.#engine.kill(id);
    await this.#engine.remove(name);
  }

  #forget(name: string): void {
    this.#idle.get(name)?.();
    this.#idle.delete(name);
  }
}
