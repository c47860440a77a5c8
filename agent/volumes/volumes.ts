/**
 * Sends and receives this node's volumes as archives, for `swarm volume cp`. An archive is a tar file whose first entry
 * is the volume's own folder, "./". This host's tar packs and unpacks archives if it can access the volume. Otherwise
 * the engine does, through a placeholder container that mounts the volume.
 */
import type { Readable, Writable } from 'node:stream';
import { finished as ended } from 'node:stream/promises';
import { isOfTask } from '../../engine/own-containers.js';
import type { Clock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { newId } from '../../lib/id.js';
import type { Log } from '../../lib/log.js';
import { bufferedPipe } from '../../lib/buffered-pipe.js';
import type { Random } from '../../lib/random.js';
import { inUse, namesOf, PLACE, type VolumeClient, type VolumeEngine } from './engine.js';
import {
  endedBy,
  exchange,
  flush,
  folderOf,
  isPlain,
  packed,
  unpackInto,
  type EngineVolume,
} from '../../engine/archives/volume-folder.js';
import { checkNewVolumeName } from '../../engine/archives/volume-name.js';
import { opened } from '../../engine/archives/volume-root.js';
import { VolumeWork, type Next, type Target } from './work.js';
import { SERVICE_NAME_LABEL } from '../../engine/labels.js';
import type { Received } from '../../model/volume-copy.js';

type Response = Writable & { writeHead: (status: number, headers: Record<string, string>) => unknown };

interface Upload {
  replace: boolean;
  labels: Record<string, string>;
  archive: Readable;
  /** Whether the client is still waiting. If not, the old data is kept. */
  isAwaited: () => boolean;
}

export class Volumes {
  readonly work: VolumeWork;
  readonly #engine: VolumeEngine;
  readonly #clock: Clock;
  readonly #random: Random;
  /** Names of volumes that are receiving new data. */
  readonly #awaiting = new Set<string>();

  constructor(client: VolumeClient, { clock, random, log }: { clock: Clock; random: Random; log: Log }) {
    this.work = new VolumeWork(client, { clock, random, log });
    this.#engine = this.work.engine;
    this.#clock = clock;
    this.#random = random;
  }

  /** Aborts all copies as if the power had failed, so that the next instance for this engine can finish them. */
  close(): void {
    this.#engine.close();
  }

  /**
   * Sends a volume. Throws NOT_FOUND, VOLUME_AWAITED, VOLUME_UNFILLED, and without `live` also IN_USE while a container
   * with the volume runs.
   */
  send(name: string, how: { live: boolean; response: Response }): Promise<void> {
    return this.work.copying(() => this.#send(name, how));
  }
  async #send(name: string, { live, response }: { live: boolean; response: Response }): Promise<void> {
    await this.work.check(name);
    const volume = await this.#engine.named(name);
    if (!volume) throw swarmError('NOT_FOUND', { kind: 'volume', ref: name });
    const check = async (): Promise<void> => {
      if (!live)
        await this.#refuseUsed(name, '. --live copies nevertheless, but the copy of a database is damaged then');
    };
    await check();
    await this.work.holding(name, async (container) => {
      await this.work.check(name); // again: from now on, an incoming copy finds our container before it removes data
      const folder = await folderOf(this.#engine.client, volume, container);
      const archive = folder
        ? packed(folder, { mayChange: live, check })
        : await this.#engine.pack(container).then((answer) => endedBy(answer, ended(answer).then(check)));
      response.writeHead(200, { 'Content-Type': 'application/x-tar' });
      // A client that disconnects is not a failure of this node.
      await Promise.allSettled([bufferedPipe(archive, response, this.#clock)]);
    });
  }

  /**
   * Creates the volume, or replaces its data, once the whole archive has arrived. Throws INVALID_FIELD,
   * ARCHIVE_UNREADABLE, TAR_FAILED, ENGINE_REFUSED, VOLUME_AWAITED, VOLUME_NOT_FILLED, CANCELLED. If the volume exists,
   * throws NAME_CONFLICT without `replace`, and IN_USE or VOLUME_ELSEWHERE with it.
   */
  receive(name: string, upload: Upload): Promise<Received> {
    const copy = async (): Promise<Received> => {
      checkNewVolumeName(name);
      const unfilled = await this.work.findUnfilled(name);
      const old = await this.#checkTarget(name, upload.replace);
      const labels = { ...unfilled?.labels, ...upload.labels };
      const received = await (unfilled && !old
        ? this.#fillMissing({ name, labels }, upload.archive)
        : this.#fill(name, upload));
      await this.work.hasData(name);
      return received;
    };
    return this.work.copying(() => this.#alone(name, copy));
  }

  /** Refuses a second concurrent copy to the same volume, since one of the two would be lost. */
  async #alone<Result>(name: string, copy: () => Promise<Result>): Promise<Result> {
    if (this.#awaiting.has(name)) throw swarmError('VOLUME_AWAITED', { name });
    this.#awaiting.add(name);
    try {
      return await copy();
    } finally {
      this.#awaiting.delete(name);
    }
  }

  /** Fills a volume that a failed copy has removed. There is nothing to protect, so the data needs space only once. */
  async #fillMissing(target: Target, archive: Readable): Promise<Received> {
    const content = await opened(archive, PLACE);
    await this.work.fillMissing(target, (container) => this.#engine.unpack(container, content));
    return { folder: content.folder };
  }

  /** Unpacks the archive into a temporary volume, and then replaces the target volume's data with it. */
  async #fill(name: string, { labels, replace, archive, isAwaited }: Upload): Promise<Received> {
    // The volume gets a name because it may hold the only copy of the data, and `docker volume prune` deletes unused
    // anonymous volumes.
    const from = `copy-${newId(this.#random)}`;
    const fill = async (container: string): Promise<Received & { next: Next }> => {
      const volume = await this.#engine.create({ Name: from }); // exists, since the container mounts it
      const content = await opened(archive, PLACE);
      const { folder: inside } = content;
      const folder = await folderOf(this.#engine.client, volume, container);
      // An archive contains the user ids that containers see. If the engine remaps users, only the engine knows their
      // ids on this host.
      if (folder && !folder.root) await unpackInto(folder.path, content.plain, this.#clock);
      else await this.#engine.unpack(container, content);
      await flush(this.#clock, folder?.path);
      if (!isAwaited()) throw swarmError('CANCELLED', { why: 'nobody waits for the copy any more' });
      const old = await this.#checkTarget(name, replace);
      if (!folder) {
        if (old) await this.#removeEnded(name);
        return { folder: inside, next: 'replace' };
      }
      await this.#exchange(folder.path, old ?? (await this.#engine.create({ Name: name, Labels: labels })), !old);
      const late = await this.#engine.containers({ volume: name });
      if (late.length === 0) return { folder: inside, next: 'remove' };
      return { folder: inside, late: { users: namesOf(late), old: from }, next: 'keep' };
    };
    const { next: _, ...received } = await this.work.filling(from, { name, labels }, fill);
    return received;
  }

  /** Swaps the folders. `isNew` means that the target was created for this copy, so it is removed after a failure. */
  async #exchange(folder: string, { Name: name, Mountpoint: place }: EngineVolume, isNew: boolean): Promise<void> {
    try {
      await exchange(folder, place, this.#clock);
    } catch (error) {
      if (isNew) await this.#engine.remove(name);
      throw error;
    }
  }

  /** Returns the volume if it exists. Throws NAME_CONFLICT, IN_USE, VOLUME_ELSEWHERE. */
  async #checkTarget(name: string, replace: boolean): Promise<EngineVolume | undefined> {
    const volume = await this.#engine.named(name);
    if (!volume) return undefined;
    const suggestion = ' on that node. To put the new data in its place, use --replace';
    if (!replace) throw swarmError('NAME_CONFLICT', { kind: 'volume', name }, { suggestion });
    if (!isPlain(volume)) throw swarmError('VOLUME_ELSEWHERE', { name, driver: volume.Driver });
    await this.#refuseUsed(name);
    return volume;
  }

  /** Removes the containers of terminated tasks that mount the volume. They are only kept for their logs. */
  async #removeEnded(volume: string): Promise<void> {
    const ended = await this.#engine.containers({ volume }, true);
    const others = ended.filter((user) => !isOfTask(user));
    if (others.length > 0) throw inUse(volume, others, '. Remove them first');
    for (const { Id: id } of ended) await this.#engine.removePlaceholder(id);
  }

  /**
   * Throws IN_USE. The message suggests stopping the services, since a task whose container is stopped is just
   * replaced.
   */
  async #refuseUsed(name: string, more = ''): Promise<void> {
    const users = await this.#engine.containers({ volume: name });
    if (users.length === 0) return;
    const services = [
      ...new Set(users.filter(isOfTask).flatMap(({ Labels: labels }) => labels[SERVICE_NAME_LABEL] ?? [])),
    ];
    const how = services.length > 0 ? `: swarm service stop ${services.join(' ')}` : '';
    throw inUse(name, users, `. Stop them first${how}${more}`);
  }
}
