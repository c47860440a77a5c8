/**
 * Keeps the data of a volume safe while it is replaced by a copy, and after such a copy was interrupted. New data is
 * first written to a temporary volume. A "placeholder", which is a container that never starts, mounts each volume so
 * that nobody removes it. The placeholder's labels and name also record on disk which volume can be discarded if the
 * power fails, or if swarmd or the engine stops:
 *
 * - At first, that is the temporary volume, because it has only a part of the data.
 * - If swarmd can access the folders of both volumes, it swaps them. After that, the temporary volume can still be
 *   discarded, because it contains the old data.
 * - Otherwise the placeholder is renamed when the temporary volume is complete. Then the target volume can be
 *   discarded. It is removed and refilled with the new data, from the start after each interruption. After that, the
 *   placeholder gets its earlier name back. Until then, tasks and other copies wait for the volume.
 *
 * If the target volume cannot be filled, for example because the disk is full, it is recorded as "unfilled", and an
 * administrator decides (unfilled.ts).
 */
import { existsSync, readdirSync } from 'node:fs';
import { isTaskContainer, classifyOwnContainer, generateHelperName } from '../../engine/own-containers.js';
import type { Clock } from '../../lib/clock.js';
import { hasCode, getErrorMessage, swarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import { Mutex } from '../../lib/mutex.js';
import { isSameCopy, type ExpectedVolume } from '../../model/volume/marks.js';
import type { CopySuccessor } from '../../proto/types.js';
import { isUnnamedHelper } from '../migrations/containers.js';
import { readMark, removeNotice, writeMark, type VolumeMarkResult } from './marks.js';
import { UnfilledVolumeTracker, createUnfilledError, type UnfilledVolumeDetails } from './unfilled.js';
import {
  createInUseError,
  PLACEHOLDER_MOUNT_PATH,
  withCleanup,
  VolumeEngine,
  type VolumeUserContainer,
  type VolumeClient,
} from './engine.js';
import { syncToDisk, isEngineOnThisHost, recoverExchange } from '../../engine/archives/volume-folder.js';
import { openArchive } from '../../engine/archives/volume-root.js';

/** Label of every placeholder: the name of the volume to discard after the copy, or "". */
const DISPOSABLE_VOLUME_LABEL = 'com.docker.swarm.half-volume';
/** Label of a placeholder: the name of the volume that gets the new data in the end. */
const TARGET_LABEL = 'com.docker.swarm.copied-volume';
/** Label of a placeholder: the labels for the target volume, as JSON. */
const LABELS_LABEL = 'com.docker.swarm.copied-labels';
/** The suffix of a placeholder's name while its temporary volume has all the data, and the target volume does not. */
const COMPLETE_SUFFIX = '-complete';

type PlaceholderContainer = Pick<VolumeUserContainer, 'Id' | 'ImageID' | 'Labels'>;

export interface CopyTarget {
  name: string;
  /** Labels of the volume if it has to be created. */
  labels: Record<string, string>;
}

/**
 * What to do with a temporary volume after it was filled: remove it, keep it, or copy its data over a target volume
 * that only the engine can access.
 */
export type AfterFillAction = 'remove' | 'keep' | 'replace';

export interface VolumeGuardOptions {
  clock: Clock;
  random: Random;
  log: Log;
  /** As in `VolumeEngine`. Default: none. */
  listSharedFolders?: () => readonly string[];
}

export class VolumeGuard {
  readonly engine: VolumeEngine;
  /** Resolves when the last attempt to finish or remove the leftovers of earlier copies has ended. */
  recoveryDone = Promise.resolve();
  readonly #unfilled: UnfilledVolumeTracker;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #log: Log;
  /** The number of running copies, plus running attempts to finish earlier copies. */
  #activeCount = 0;
  #lastScan = Promise.resolve();
  /** Volumes that may have only a part of their data. */
  readonly #partialVolumes = new Set<string>();
  readonly #markMutex = new Mutex();

  constructor(client: VolumeClient, { clock, random, log, listSharedFolders }: VolumeGuardOptions) {
    this.engine = new VolumeEngine(client, listSharedFolders);
    this.#unfilled = new UnfilledVolumeTracker(this.engine);
    this.#clock = clock;
    this.#random = random;
    this.#log = log;
  }

  /** Runs a copy, after a scan for the leftovers of earlier copies. */
  runCopy<Result>(copy: () => Promise<Result>): Promise<Result> {
    const scanned = this.removeLeftovers();
    return this.#trackActive(async () => {
      await scanned;
      return copy();
    });
  }
  async #trackActive<Result>(work: () => Promise<Result>): Promise<Result> {
    this.#activeCount++;
    try {
      return await work();
    } finally {
      this.#activeCount--;
    }
  }

  /**
   * Checks that a volume may be used. Throws VOLUME_AWAITED while it is being filled, and VOLUME_UNFILLED if filling it
   * has failed. With `mustExist`, throws VOLUME_MISSING unless it exists and has this `mark`.
   */
  async check(name: string, { mustExist = false, mark }: ExpectedVolume = {}): Promise<void> {
    const unfilled = await this.findUnfilled(name);
    if (unfilled) throw createUnfilledError(name, unfilled);
    if (!mustExist) return;
    const volume = await this.engine.findVolume(name);
    if (!isSameCopy(volume && readMark(volume), mark)) throw swarmError('VOLUME_MISSING', { name });
  }
  /**
   * Writes the volume's mark, the id that identifies the true copy. With `replaces`, writes only if that is the current
   * mark. Without a `notice`, the volume no longer says that it was replaced. Returns undefined if there is no such
   * volume.
   */
  async mark(
    name: string,
    mark: string,
    replaces?: string,
    notice?: CopySuccessor,
  ): Promise<VolumeMarkResult | undefined> {
    const volume = await this.engine.findVolume(name);
    return volume && this.#markMutex.run(() => writeMark(volume, mark, replaces, notice));
  }
  /** Call this when the volume has got new data, about which its notice says nothing. */
  async removeNotice(name: string): Promise<void> {
    const volume = await this.engine.findVolume(name);
    if (volume) await this.#markMutex.run(() => removeNotice(volume));
  }
  /**
   * If a failed copy has left the volume unfilled, returns which temporary volume has its data. Throws VOLUME_AWAITED
   * while the volume is still being filled.
   */
  async findUnfilled(volume: string): Promise<UnfilledVolumeDetails | undefined> {
    // If the engine became unreachable during the last attempt to fill the volume, start the next attempt.
    if (this.#partialVolumes.has(volume)) await Promise.allSettled([this.removeLeftovers()]);
    if (this.#partialVolumes.has(volume)) throw swarmError('VOLUME_AWAITED', { name: volume });
    return this.#unfilled.find(volume);
  }

  #createPlaceholder(volume: string | undefined, Image: string, Labels: Record<string, string>): Promise<string> {
    return this.engine.createPlaceholder(volume, {
      name: generateHelperName('placeholder', this.#random),
      Image,
      Labels,
    });
  }
  async #filterPlaceholders(containers: readonly VolumeUserContainer[]): Promise<VolumeUserContainer[]> {
    const placeholders: VolumeUserContainer[] = [];
    for (const candidate of containers) if (await this.#isPlaceholder(candidate)) placeholders.push(candidate);
    return placeholders;
  }
  async #isPlaceholder(container: VolumeUserContainer): Promise<boolean> {
    if (classifyOwnContainer(container) === 'placeholder') return DISPOSABLE_VOLUME_LABEL in container.Labels;
    return isUnnamedHelper(this.engine.client, container, DISPOSABLE_VOLUME_LABEL);
  }

  /** Runs `use` while a placeholder mounts the volume. */
  withPlaceholder(volume: string, use: (container: string) => Promise<void>): Promise<void> {
    return this.engine.withImage((image) => this.#withPlaceholder(volume, image, use));
  }
  async #withPlaceholder(volume: string, image: string, use: (container: string) => Promise<void>): Promise<void> {
    const container = await this.#createPlaceholder(volume, image, { [DISPOSABLE_VOLUME_LABEL]: '' });
    await withCleanup(
      () => use(container),
      () => this.engine.removePlaceholder(container),
    );
  }

  /**
   * Creates the temporary volume, and runs `fill` while a placeholder mounts it. Then does what the result's `next`
   * says. Throws VOLUME_NOT_FILLED.
   */
  fillTemporaryVolume<Result extends { next: AfterFillAction }>(
    temporaryVolume: string,
    { name, labels }: CopyTarget,
    fill: (container: string) => Promise<Result>,
  ): Promise<Result> {
    return this.engine.withImage(async (image) => {
      const Labels = {
        [DISPOSABLE_VOLUME_LABEL]: temporaryVolume,
        [TARGET_LABEL]: name,
        [LABELS_LABEL]: JSON.stringify(labels),
      };
      const placeholder = { Id: await this.#createPlaceholder(temporaryVolume, image, Labels), ImageID: image, Labels };
      let result: Result;
      try {
        result = await fill(placeholder.Id);
        if (result.next === 'replace') {
          this.#partialVolumes.add(name);
          await this.#renamePlaceholder(placeholder, COMPLETE_SUFFIX);
        }
      } catch (error) {
        await Promise.allSettled([
          this.#removeWithDisposableVolume(placeholder).then(() => this.#partialVolumes.delete(name)),
        ]);
        throw error;
      }
      if (result.next === 'replace') await this.#replaceOrRecordUnfilled(placeholder);
      if (result.next === 'keep') await this.engine.removePlaceholder(placeholder.Id);
      else
        await this.#tryCleanup(() =>
          result.next === 'replace' ? this.#removeComplete(placeholder) : this.#removeWithDisposableVolume(placeholder),
        );
      return result;
    });
  }
  /**
   * Returns the error instead of throwing it. The result of a copy does not depend on cleanup, and a later
   * `removeLeftovers` tries again.
   */
  async #tryCleanup(cleanup: () => Promise<void>): Promise<unknown> {
    try {
      await cleanup();
      return undefined;
    } catch (error) {
      this.#log.warn({ err: getErrorMessage(error) }, 'cannot finish or remove what a copy of a volume has left');
      return error;
    }
  }
  async #replaceOrRecordUnfilled(placeholder: PlaceholderContainer): Promise<void> {
    try {
      await this.#replaceTarget(placeholder);
    } catch (error) {
      await Promise.allSettled([this.#recordUnfilled(placeholder, error as Error)]);
      throw error;
    }
  }

  /** Records in the placeholder's name whether its volume is complete while its target is not. */
  async #renamePlaceholder(
    { Id: id, Labels: labels }: PlaceholderContainer,
    suffix: typeof COMPLETE_SUFFIX | '',
  ): Promise<void> {
    await this.engine.rename(id, `${labels[DISPOSABLE_VOLUME_LABEL]}${suffix}`);
    await syncToDisk(this.#clock); // the disposable data is removed next, and may be on another disk than the container
  }

  /** Replaces the target's data with the complete temporary volume. Throws VOLUME_NOT_FILLED. */
  async #replaceTarget(placeholder: PlaceholderContainer): Promise<void> {
    const { [DISPOSABLE_VOLUME_LABEL]: from = '', [TARGET_LABEL]: to = '' } = placeholder.Labels;
    const refill = (): Promise<void> => this.#refill(to, placeholder);
    try {
      await refill().catch(refill); // retry once, in case the engine was restarted
    } catch (cause) {
      throw swarmError('VOLUME_NOT_FILLED', { name: to, why: getErrorMessage(cause), from }, { cause });
    }
  }
  #refill(name: string, { Id: source, ImageID: image, Labels: labels }: PlaceholderContainer): Promise<void> {
    return this.#fill({ name, labels: parseTargetLabels(labels) }, image, async (container) =>
      this.engine.unpack(container, await openArchive(await this.engine.pack(source), PLACEHOLDER_MOUNT_PATH)),
    );
  }
  /** Creates and fills a volume that a failed copy has removed. If this fails, the volume is missing as before. */
  async fillMissing(target: CopyTarget, unpack: (container: string) => Promise<void>): Promise<void> {
    try {
      await this.engine.withImage((image) => this.#fill(target, image, unpack));
    } catch (error) {
      await Promise.allSettled([this.#removeIdleVolume(target.name)]);
      throw error;
    }
  }
  /** Lets tasks use a volume that has its data now. */
  markFilled(volume: string): Promise<void> {
    return this.#unfilled.remove(volume);
  }
  /** Fills a volume from scratch, whatever an earlier attempt has left. */
  async #fill(
    { name, labels }: CopyTarget,
    image: string,
    unpack: (container: string) => Promise<void>,
  ): Promise<void> {
    await this.#removeIdleVolume(name);
    await this.engine.create({ Name: name, Labels: labels });
    await this.#withPlaceholder(name, image, unpack);
    await this.#listIdleUsers(name); // throws if a container has started meanwhile, on partial data
    await syncToDisk(this.#clock);
  }
  async #removeIdleVolume(volume: string): Promise<void> {
    for (const { Id: id } of await this.#listIdleUsers(volume)) await this.engine.removePlaceholder(id);
    await this.engine.remove(volume);
  }
  /**
   * Returns the containers that mount the volume without using it: placeholders, and the containers of tasks that have
   * not started. Throws IN_USE if any other container mounts it.
   */
  async #listIdleUsers(volume: string): Promise<VolumeUserContainer[]> {
    const users = await this.engine.listContainers({ volume }, true);
    const isWaiting = (user: VolumeUserContainer): boolean => user.State === 'created' && isTaskContainer(user);
    const placeholders = await this.#filterPlaceholders(users);
    const others = users.filter((user) => !placeholders.includes(user) && !isWaiting(user));
    if (others.length > 0) throw createInUseError(volume, others);
    return users;
  }

  /**
   * Keeps the new data in the temporary volume, and lets an administrator decide: another attempt could fill the disk
   * again, or replace what containers have written meanwhile. Fails if the engine is unreachable. Then tasks still wait
   * for the volume, and `removeLeftovers` tries again.
   */
  async #recordUnfilled({ Id: id, Labels: labels }: PlaceholderContainer, { cause }: Error): Promise<void> {
    const { [DISPOSABLE_VOLUME_LABEL]: from = '', [TARGET_LABEL]: to = '' } = labels;
    // Remove the target, which may have only a part of the old or the new data. Recording the failure may need the disk
    // space.
    await this.#removeIdleVolume(to).catch((reason: unknown) => {
      if (hasCode(reason, 'ENGINE_UNREACHABLE')) throw reason;
    });
    const unfilled = { from, why: getErrorMessage(cause), labels: parseTargetLabels(labels) };
    await this.#unfilled.add(to, unfilled);
    await this.engine.removePlaceholder(id);
    this.#partialVolumes.delete(to);
    this.#log.error(createUnfilledError(to, unfilled).message);
  }

  /**
   * Scans for the leftovers of copies that were interrupted by a power failure or a stop of swarmd or the engine, and
   * starts to finish or remove them. After that, `check` knows which volumes are not filled yet. Must be called before
   * any task starts.
   */
  removeLeftovers(): Promise<void> {
    if (this.#activeCount === 0) this.#lastScan = this.#trackActive(() => this.#scanLeftovers());
    return this.#lastScan;
  }
  async #scanLeftovers(): Promise<void> {
    const leftovers = await this.#filterPlaceholders(
      await this.engine.listContainers({ label: DISPOSABLE_VOLUME_LABEL }, true),
    );
    const [complete, others] = [
      leftovers.filter(isComplete),
      leftovers.filter((placeholder) => !isComplete(placeholder)),
    ];
    this.#partialVolumes.clear();
    for (const { Labels: labels } of complete) this.#partialVolumes.add(labels[TARGET_LABEL] ?? '');
    await this.#unfilled.load();
    // An engine removes no volume that a container uses. So first remove the placeholders that only read a volume.
    for (const { Id: id } of others.filter(isReadOnlyPlaceholder))
      await this.#tryForOneVolume(() => this.engine.removePlaceholder(id));
    const disposable: PlaceholderContainer[] = [];
    for (const placeholder of others.filter((candidate) => !isReadOnlyPlaceholder(candidate)))
      if (await this.#tryForOneVolume(() => this.#recoverFolderSwap(placeholder))) disposable.push(placeholder);
    this.recoveryDone = this.#trackActive(async () => {
      // Remove the disposable volumes first, since finishing the complete copies may need their space.
      for (const placeholder of disposable) await this.#tryCleanup(() => this.#removeWithDisposableVolume(placeholder));
      for (const placeholder of complete) await this.#tryCleanup(() => this.#resumeCopy(placeholder));
      await Promise.allSettled(leftovers.map(({ ImageID: image }) => this.engine.removeImage(image)));
    });
  }
  /**
   * Returns whether the work succeeded. Throws only if the engine is unreachable, since any other failure affects just
   * one volume.
   */
  async #tryForOneVolume(work: () => Promise<void>): Promise<boolean> {
    const error = await this.#tryCleanup(work);
    if (hasCode(error, 'ENGINE_UNREACHABLE')) throw error;
    return error === undefined;
  }
  async #resumeCopy(placeholder: PlaceholderContainer): Promise<void> {
    const { [DISPOSABLE_VOLUME_LABEL]: from, [TARGET_LABEL]: to } = placeholder.Labels;
    this.#log.info({ from, to }, 'a copy of a volume was interrupted and is finished now');
    try {
      await this.#replaceTarget(placeholder);
    } catch (error) {
      return this.#recordUnfilled(placeholder, error as Error);
    }
    return this.#removeComplete(placeholder);
  }

  /** Completes or reverts an exchange of two folders that was interrupted. */
  async #recoverFolderSwap({ Id: id, Labels: { [TARGET_LABEL]: name = '' } }: PlaceholderContainer): Promise<void> {
    const target = name === '' ? undefined : await this.engine.findVolume(name);
    // Only folders on this host are ever swapped. The folder of an engine on another host may have the same path.
    if (!target || !(await isEngineOnThisHost(this.engine.client, id))) return;
    const { Mountpoint: folder } = target;
    await recoverExchange(folder);
    // An empty target was created by the copy and never filled. Remove it, since a database would start from scratch in
    // it.
    if (existsSync(folder) && readdirSync(folder).length === 0) await this.engine.removeUnused(name);
  }

  /** Removes a complete temporary volume after its target was filled. */
  async #removeComplete(placeholder: PlaceholderContainer): Promise<void> {
    await this.#unfilled.remove(placeholder.Labels[TARGET_LABEL] ?? ''); // left by an interrupted attempt
    // Drop COMPLETE_SUFFIX from the placeholder's name first, or a later start of swarmd would fill the target again.
    await this.#renamePlaceholder(placeholder, '').catch(() => this.engine.removePlaceholder(placeholder.Id));
    this.#partialVolumes.delete(placeholder.Labels[TARGET_LABEL] ?? '');
    await this.#removeWithDisposableVolume(placeholder);
  }
  /** Removes a placeholder, and the volume that its label marks as disposable. */
  async #removeWithDisposableVolume({
    Id: id,
    ImageID: image,
    Labels: { [DISPOSABLE_VOLUME_LABEL]: disposableVolume = '' },
  }: PlaceholderContainer): Promise<void> {
    if (disposableVolume === '') return this.engine.removePlaceholder(id);
    // An engine removes no volume that a container uses, so the placeholder must go first. A second placeholder, which
    // mounts nothing, makes the next start of swarmd try again if this attempt is interrupted. A full disk may have no
    // room for it.
    const [reminder] = await Promise.allSettled([
      this.#createPlaceholder(undefined, image, { [DISPOSABLE_VOLUME_LABEL]: disposableVolume }),
    ]);
    await this.engine.removePlaceholder(id);
    await withCleanup(
      () => this.engine.remove(disposableVolume),
      async () => reminder.status === 'fulfilled' && this.engine.removePlaceholder(reminder.value),
    );
  }
}

const parseTargetLabels = ({ [LABELS_LABEL]: labels = '{}' }: Record<string, string>): Record<string, string> =>
  JSON.parse(labels) as Record<string, string>;
/** Whether the placeholder only serves to access an existing volume, and so names no volume to discard. */
const isReadOnlyPlaceholder = ({ Labels: labels }: VolumeUserContainer): boolean =>
  labels[DISPOSABLE_VOLUME_LABEL] === '';
const isComplete = ({ Names: names }: VolumeUserContainer): boolean =>
  names.some((name) => name.endsWith(COMPLETE_SUFFIX));
