/**
 * The installer's logic: installs swarm-ts on the host where this code runs, and restarts the host's daemon with
 * another build (an exact version of swarm-ts).
 */
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { DAEMON_FLAGS } from '../../../host/daemon-flags.js';
import { freeBytes } from '../../../lib/disk.js';
import { messageOf } from '../../../lib/errors.js';
import { backgroundDaemonAt, type Launch } from '../../background-daemon.js';
import { DEFAULT_STATE_DIR, restartDaemon, unitAt } from '../../daemon.js';
import { writePrivateFile } from '../../private-file.js';
import { pathsOf, type DaemonIo } from '../../system-service.js';
import { archiveOf, filesIn, filesOf } from '../archive.js';
import { PROGRAMS, type Release } from '../release.js';
import type { Installer, Restart, Survey, Switch } from './requests.js';
import { nodeOf, prefixOf, runtimeOf, InstalledVersions, unpackedAt } from './versions.js';

/** How the host's daemon is started. */
interface Setup {
  program: string;
  stateDir: string;
  /** The daemon's launch options. Unset with systemd, whose unit has the flags. */
  launch?: Launch;
}

/**
 * Stored on disk from before a restart until the upgrade is finished or rolled back. It includes the setup, since a
 * daemon that has exited cannot report its flags.
 */
interface Note {
  from: Release;
  setup: Setup;
}

export interface Place {
  io: Omit<DaemonIo, 'swarmd'>;
  socket: string;
  /** The path of the Node.js for a new build. Undefined if the build uses the host's own Node.js. */
  runtime: string | undefined;
  noteFile: string;
}

export class HostInstaller implements Omit<Installer, 'status' | 'view' | 'unlock'> {
  readonly #place: Place;
  readonly #note: Note | undefined;
  readonly #setup: Setup | undefined;
  readonly #versions: InstalledVersions;

  private constructor(place: Place, note: Note | undefined, setup: Setup | undefined, prefix: string) {
    this.#place = place;
    this.#note = note;
    this.#setup = setup;
    this.#versions = new InstalledVersions(prefix, place.io.runHelper);
  }

  /** Inspects the host's current state. Each request gets a new instance. */
  static async open(place: Place): Promise<HostInstaller> {
    const { noteFile } = place;
    const note = existsSync(noteFile) ? (JSON.parse(readFileSync(noteFile, 'utf8')) as Note) : undefined;
    const setup = setupOf(place, note);
    return new HostInstaller(place, note, setup, prefixOf(setup?.program ?? '') ?? (await npmPrefix(place)));
  }

  async survey(): Promise<Survey> {
    const stateDir = this.#setup?.stateDir ?? DEFAULT_STATE_DIR;
    const obstacle = obstacleOf(this.#setup);
    return {
      builds: [...(await this.#folders()).keys()],
      hasIdentity: existsSync(join(stateDir, 'node.json')),
      ...(obstacle !== undefined && { obstacle }),
      room: { programs: roomIn(this.#versions.root), state: roomIn(stateDir) },
      ...(this.#note && { upgradingFrom: this.#note.from }),
    };
  }

  async pack(build: string): Promise<string> {
    return (await archiveOf(filesOf(await this.#folderOf(build)))).toString('base64');
  }

  async unpack(archive: string): Promise<string> {
    // A release that was unpacked by hand is copied in first: after a restart, nothing shows where it was.
    const unpacked = unpackedAt(this.#setup?.program ?? '');
    if (unpacked !== undefined) await this.#versions.add(filesOf(unpacked), runtimeOf(unpacked));
    return this.#versions.add(await filesIn(Buffer.from(archive, 'base64'), 'this'), this.#place.runtime);
  }

  async switchTo({ from, to, mayGoBack, unlockKey }: Switch): Promise<string> {
    const setup = this.#setup;
    if (!setup) throw new Error(obstacleOf(setup));
    const folder = await this.#folderOf(to);
    mkdirSync(dirname(this.#place.noteFile), { recursive: true });
    await writePrivateFile(this.#place.noteFile, JSON.stringify({ from, setup } satisfies Note));
    try {
      await this.#restart(folder, unlockKey);
      return '';
    } catch (error) {
      if (mayGoBack) await this.#returnTo(from, unlockKey);
      return messageOf(error);
    }
  }

  async goBack({ unlockKey }: Restart): Promise<void> {
    if (this.#note) await this.#returnTo(this.#note.from, unlockKey);
  }

  async adopt(build: string): Promise<string> {
    await this.#folderOf(build);
    await this.#versions.install(build);
    return this.#versions.bin;
  }

  finish(): Promise<void> {
    return rm(this.#place.noteFile, { force: true });
  }

  async #returnTo({ build }: Release, unlockKey: string): Promise<void> {
    await this.#restart(await this.#folderOf(build), unlockKey);
    await this.finish();
  }

  async #restart(folder: string, unlockKey: string): Promise<void> {
    const { io, socket } = this.#place;
    const swarmd = [nodeOf(folder), ...DAEMON_FLAGS, join(folder, PROGRAMS.swarmd)] as const;
    await restartDaemon({ ...io, swarmd }, socket, { last: this.#setup?.launch });
    if (unlockKey === '') return;
    // A failure is ignored here: the command will find the manager locked.
    await io.runHelper(nodeOf(folder), ['--', join(folder, PROGRAMS.swarm), '--host', socket, 'unlock'], unlockKey);
  }

  #folders(): Promise<Map<string, string>> {
    return this.#versions.folders(unpackedAt(this.#setup?.program ?? ''));
  }

  async #folderOf(build: string): Promise<string> {
    const folder = (await this.#folders()).get(build);
    if (folder === undefined) throw new Error(`the files of ${build} are not in ${this.#versions.root}`);
    return folder;
  }
}

/** Looks for a background daemon first, and then for a systemd unit, in the same order as `restartDaemon`. */
function setupOf({ io, socket }: Place, note: Note | undefined): Setup | undefined {
  const daemon = backgroundDaemonAt(socket);
  if (daemon) return { program: daemon.program, stateDir: daemon.stateDir, launch: daemon };
  if (note?.setup.launch) return note.setup;
  const unit = unitAt(io, socket);
  if (!unit) return undefined;
  const { program = '', stateDir = DEFAULT_STATE_DIR } = pathsOf(unit);
  return { program, stateDir };
}

function obstacleOf(setup: Setup | undefined): string | undefined {
  if (!setup) return 'its swarmd was not started by "swarm init", "swarm join" or "swarm restore"';
  if ((prefixOf(setup.program) ?? unpackedAt(setup.program)) !== undefined) return undefined;
  return `its swarmd is ${setup.program}, which neither "npm install -g" nor a swarm command has installed`;
}

/** Debian's Node.js may come without npm. The fallback is npm's prefix on Debian. */
async function npmPrefix({ io }: Place): Promise<string> {
  const { code, output } = await io.runHelper('npm', ['prefix', '--global'], '');
  return code === 0 ? output.trim() : '/usr/local';
}

const roomIn = (folder: string) => ({ folder, bytes: freeBytes(folder) });
