/**
 * Ensures that a task gets a volume with the driver and options that its mount describes. An engine ignores the driver
 * and the options of a mount if a volume of that name exists, so after a change, nodes would silently use different
 * data.
 *
 * A volume that only names a device, such as an NFS export or a folder, has no data of its own, so it is recreated. The
 * engine refuses that while containers use the volume, as the old tasks do during an update. Then the new tasks mount a
 * _stand-in_: a second volume with the new options, which leads to the same data as the recreated volume will.
 *
 * Never: removes a volume whose data is in the engine's folder, or that belongs to a plugin.
 */
import { createHmac } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { hasDriver, type EngineVolume } from '../../engine/archives/volume-folder.js';
import { TASK_LABEL } from '../../engine/labels.js';
import { isOfTask } from '../../engine/own-containers.js';
import { hasCode, swarmError, type SwarmError } from '../../lib/errors.js';
import type { Random } from '../../lib/random.js';
import { readCreator } from '../../model/access/volume-owners.js';
import { makeMount } from '../../proto/blank.js';
import type { Mount } from '../../proto/types.js';
import { namesOf, type Container, type VolumeEngine } from './engine.js';

/** Label of a stand-in. Its value is the name of the volume that it stands in for. */
const STAND_IN_LABEL = 'com.docker.swarm.stand-in-for';

type Settings = Pick<EngineVolume, 'Driver'> & { Options: Record<string, string> };
type Engine = Pick<
  VolumeEngine,
  'named' | 'local' | 'create' | 'remove' | 'removeUnused' | 'containers' | 'removePlaceholder'
>;

/** A volume whose settings differ from the mount's, and the containers that keep it from being recreated. */
interface Blocked {
  present: Settings;
  users: Container[];
}

/** The methods that a task needs. */
export type TaskMounts = Pick<DriverOptions, 'mountFor' | 'beforeStart' | 'inspect'>;

export class DriverOptions {
  readonly #engine: Engine;
  /** The last queued operation on each volume. No task may inspect a volume between its removal and its recreation. */
  readonly #queues = new Map<string, Promise<unknown>>();
  readonly #random: Random;
  /**
   * The key for hashing options into the names of stand-ins. Errors quote these names, and a plain hash would let
   * someone confirm a guessed password.
   */
  #key: Uint8Array | undefined;

  constructor(engine: Engine, random: Random) {
    this.#engine = engine;
    this.#random = random;
  }

  /** Returns the mount for a new container. Throws VOLUME_DIFFERS, and the engine's errors. */
  async mountFor(mount: Mount): Promise<Mount> {
    const wanted = settingsOf(mount);
    const blocked = wanted && (await this.#exclusively(mount.source, () => this.#renew(mount, wanted)));
    if (!blocked) return mount;
    // A tmpfs cannot have a stand-in: its data belongs to the one volume, so a second volume would have different data.
    if (!isDevice(wanted) || wanted.Options['type'] === 'tmpfs') throw inUseError(mount, wanted, blocked);
    const digest = createHmac('sha256', (this.#key ??= this.#random.bytes(32)))
      .update(JSON.stringify(sorted(wanted)))
      .digest('hex')
      .slice(0, 12);
    const labels = { ...mount.volume_options?.labels, [STAND_IN_LABEL]: mount.source };
    return makeMount({
      ...mount,
      source: `${mount.source}.${digest}`,
      volume_options: { ...mount.volume_options, labels },
    });
  }

  /**
   * Tries again to recreate the volume, since the task's predecessor may have exited and freed it. Throws
   * VOLUME_DIFFERS if the task's container got the wrong settings after all, because another task created the volume
   * just before the container was created.
   */
  async beforeStart(mount: Mount, taskId: string): Promise<void> {
    const wanted = settingsOf(mount);
    if (!wanted) return;
    const blocked = await this.#exclusively(mount.source, () => this.#renew(mount, wanted));
    if (blocked?.users.some((user) => isOfTask(user) && user.Labels[TASK_LABEL] === taskId))
      throw inUseError(mount, wanted, blocked);
  }

  /**
   * Returns whether the volume exists with a driver or options, and the stack that created it or "". Throws the
   * engine's errors.
   */
  async inspect(name: string): Promise<{ hasDriver: boolean; creator: string }> {
    const volume = await this.#exclusively(name, () => this.#engine.named(name));
    return { hasDriver: volume !== undefined && hasDriver(volume), creator: readCreator(volume?.Labels) };
  }

  /**
   * Recreates the volume if its settings differ and no container needs it. Returns undefined if the volume matches the
   * mount, or will match once it is created.
   */
  async #renew(mount: Mount, wanted: Settings): Promise<Blocked | undefined> {
    const name = mount.source;
    const volume = await this.#engine.named(name);
    if (!volume) return undefined;
    const present = { Driver: volume.Driver, Options: volume.Options ?? {} };
    if (satisfies(present, wanted)) return this.#removeStandIns(name);
    if (!isDevice(present)) throw hasDataError(mount, wanted, present);
    const all = await this.#engine.containers({ volume: name }, true);
    const users = all.filter((user) => !ENDED.has(user.State) || !isOfTask(user));
    if (users.length > 0) return { present, users };
    try {
      for (const { Id } of all) await this.#engine.removePlaceholder(Id);
      await this.#engine.remove(name);
    } catch (error) {
      if (hasCode(error, 'ENGINE_REFUSED')) return { present, users: all }; // a container has just started using it
      throw error;
    }
    // Create the volume at once, or a mount without options would create an empty local volume.
    const Labels = mount.volume_options?.labels ?? {};
    await this.#engine.create({ Name: name, Labels, Driver: wanted.Driver, DriverOpts: wanted.Options });
    return undefined;
  }

  async #removeStandIns(name: string): Promise<undefined> {
    for (const { Name } of await this.#engine.local({ label: `${STAND_IN_LABEL}=${name}` }))
      await this.#engine.removeUnused(Name);
  }

  async #exclusively<Result>(name: string, work: () => Promise<Result>): Promise<Result> {
    const queued = Promise.allSettled([this.#queues.get(name)]).then(work);
    this.#queues.set(name, queued);
    try {
      return await queued;
    } finally {
      if (this.#queues.get(name) === queued) this.#queues.delete(name);
    }
  }
}

const ENDED = new Set(['exited', 'dead']);

/** Returns undefined if the mount accepts any volume of its name. */
function settingsOf({ type, source, volume_options: volume }: Mount): Settings | undefined {
  const { name = '', options = {} } = volume?.driver_config ?? {};
  if (type !== 'volume' || source === '' || (name === '' && Object.keys(options).length === 0)) return undefined;
  return { Driver: name || 'local', Options: options };
}

function satisfies(present: Settings, wanted: Settings): boolean {
  const [is, should] = [present, wanted].map(({ Driver }) => Driver.replace(/:latest$/, ''));
  if (is !== should) return false;
  // An engine does not know the options of a plugin's volume that another node has created.
  const isOpen = isEmpty(wanted) || (is !== 'local' && isEmpty(present));
  return isOpen || isDeepStrictEqual({ ...present.Options }, { ...wanted.Options });
}

const isEmpty = ({ Options }: Settings): boolean => Object.keys(Options).length === 0;
const isDevice = ({ Driver, Options }: Settings): boolean => Driver === 'local' && Boolean(Options['device']);

const sorted = ({ Options }: Settings): [string, string][] =>
  Object.entries(Options).sort(([a], [b]) => (a < b ? -1 : 1));

/**
 * Names only the keys, since any value may contain a password, and everybody who may list tasks can read the message.
 */
function shown(settings: Settings): string {
  const keys = sorted(settings).map(([key]) => key);
  const options = keys.length === 0 ? 'no options' : `the option${keys.length === 1 ? '' : 's'} ${keys.join(', ')}`;
  return `driver ${settings.Driver} and ${options}`;
}

function differs({ source: name }: Mount, wanted: Settings, present: Settings, remedy: string): SwarmError {
  const changed = sorted(wanted).flatMap(([key, value]) => ((present.Options[key] ?? value) === value ? [] : key));
  const values = changed.length > 0 ? `, with another value for ${changed.join(', ')}` : '';
  return swarmError('VOLUME_DIFFERS', { name, present: shown(present), wanted: shown(wanted) + values, remedy });
}

function hasDataError(mount: Mount, wanted: Settings, present: Settings): SwarmError {
  const remedy = `It may contain data, so it stays. Give the volume another name, or save its data and delete it with "swarm volume rm --force NODE:${mount.source}"`;
  return differs(mount, wanted, present, remedy);
}

function inUseError(mount: Mount, wanted: Settings, { present, users }: Blocked): SwarmError {
  const remedy = `It cannot be changed while containers use it: ${namesOf(users)}. Give the volume another name, or stop its services first`;
  return differs(mount, wanted, present, remedy);
}
