/**
 * The installer's logic: installs swarm-ts on the host where this code runs, and restarts the host's daemon with
 * another build (an exact version of swarm-ts).
 */
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { DAEMON_FLAGS } from '../../../host/daemon-flags.js';
import { readFreeBytes } from '../../../lib/disk.js';
import { getErrorMessage } from '../../../lib/errors.js';
import { findBackgroundDaemon, type DaemonLaunchOptions } from '../../background-daemon.js';
import { DEFAULT_STATE_DIR, restartDaemon, findDaemonUnit } from '../../daemon.js';
import { writePrivateFile } from '../../private-file.js';
import { readUnitPaths, type DaemonIo } from '../../system-service.js';
import { packPackage, unpackPackage, readPackageFolder } from '../archive.js';
import { PROGRAMS, type Release } from '../release.js';
import type { Installer, RestartRequest, InstallationSurvey, SwitchBuildRequest } from './requests.js';
import {
  resolveNodejs,
  findInstallPrefix,
  findBundledNodejs,
  InstalledVersions,
  findUnpackedFolder,
} from './versions.js';

/** How the host's daemon is started. */
interface DaemonSetup {
  program: string;
  stateDir: string;
  /** The daemon's launch options. Unset with systemd, whose unit has the flags. */
  launch?: DaemonLaunchOptions;
}

/**
 * Describes an upgrade in progress. It is written to disk before the daemon restarts, and deleted when the upgrade is
 * finished or rolled back. It includes the setup, since a daemon that has exited cannot report its flags.
 */
interface UpgradeRecord {
  from: Release;
  setup: DaemonSetup;
}

export interface InstallerEnvironment {
  io: Omit<DaemonIo, 'swarmd'>;
  socket: string;
  /** The path of the Node.js for a new build. Undefined if the build uses the host's own Node.js. */
  runtime: string | undefined;
  recordFile: string;
}

export class HostInstaller implements Omit<Installer, 'status' | 'view' | 'unlock'> {
  readonly #environment: InstallerEnvironment;
  readonly #upgradeRecord: UpgradeRecord | undefined;
  readonly #setup: DaemonSetup | undefined;
  readonly #versions: InstalledVersions;

  private constructor(
    environment: InstallerEnvironment,
    record: UpgradeRecord | undefined,
    setup: DaemonSetup | undefined,
    prefix: string,
  ) {
    this.#environment = environment;
    this.#upgradeRecord = record;
    this.#setup = setup;
    this.#versions = new InstalledVersions(prefix, environment.io.runHelper);
  }

  /** Inspects the host's current state. Each request gets a new instance. */
  static async open(environment: InstallerEnvironment): Promise<HostInstaller> {
    const { recordFile } = environment;
    const record = existsSync(recordFile) ? (JSON.parse(readFileSync(recordFile, 'utf8')) as UpgradeRecord) : undefined;
    const setup = detectSetup(environment, record);
    return new HostInstaller(
      environment,
      record,
      setup,
      findInstallPrefix(setup?.program ?? '') ?? (await readNpmPrefix(environment)),
    );
  }

  /**
   * Describes the host's installation, and changes nothing. `hasIdentity` says whether the host is a node of some
   * swarm, `obstacle` why the daemon cannot be replaced, and `room` how much disk space is free.
   */
  async survey(): Promise<InstallationSurvey> {
    const stateDir = this.#setup?.stateDir ?? DEFAULT_STATE_DIR;
    const obstacle = findUpgradeBlocker(this.#setup);
    return {
      builds: [...(await this.#listBuildFolders()).keys()],
      hasIdentity: existsSync(join(stateDir, 'node.json')),
      ...(obstacle !== undefined && { obstacle }),
      room: { programs: measureFreeSpace(this.#versions.root), state: measureFreeSpace(stateDir) },
      ...(this.#upgradeRecord && { upgradingFrom: this.#upgradeRecord.from }),
    };
  }

  /** Returns the package of an installed build, in base64. */
  async pack(build: string): Promise<string> {
    return (await packPackage(readPackageFolder(await this.#getBuildFolder(build)))).toString('base64');
  }

  /** Adds a package, given in base64, next to the existing builds. Returns its build. */
  async unpack(archive: string): Promise<string> {
    // The running daemon may come from a release that a user has unpacked by hand. That release is first copied to the
    // installed builds, because only the running daemon shows where its folder is, and a restart would lose that.
    const unpackedFolder = findUnpackedFolder(this.#setup?.program ?? '');
    if (unpackedFolder !== undefined)
      await this.#versions.add(readPackageFolder(unpackedFolder), findBundledNodejs(unpackedFolder));
    return this.#versions.add(await unpackPackage(Buffer.from(archive, 'base64'), 'this'), this.#environment.runtime);
  }

  /**
   * Restarts the daemon with the build `to`. If that fails and `mayGoBack` is set, returns to `from`. Resolves to the
   * error message, or "" on success.
   */
  async switchTo({ from, to, mayGoBack, unlockKey }: SwitchBuildRequest): Promise<string> {
    const setup = this.#setup;
    if (!setup) throw new Error(findUpgradeBlocker(setup));
    const folder = await this.#getBuildFolder(to);
    mkdirSync(dirname(this.#environment.recordFile), { recursive: true });
    await writePrivateFile(this.#environment.recordFile, JSON.stringify({ from, setup } satisfies UpgradeRecord));
    try {
      await this.#restart(folder, unlockKey);
      return '';
    } catch (error) {
      if (mayGoBack) await this.#rollBackTo(from, unlockKey);
      return getErrorMessage(error);
    }
  }

  /** Undoes `switchTo`. */
  async goBack({ unlockKey }: RestartRequest): Promise<void> {
    if (this.#upgradeRecord) await this.#rollBackTo(this.#upgradeRecord.from, unlockKey);
  }

  /** Makes a build the host's `swarm` and `swarmd` commands. Returns their folder. */
  async adopt(build: string): Promise<string> {
    await this.#getBuildFolder(build);
    await this.#versions.install(build);
    return this.#versions.bin;
  }

  /** Ends the upgrade. */
  finish(): Promise<void> {
    return rm(this.#environment.recordFile, { force: true });
  }

  async #rollBackTo({ build }: Release, unlockKey: string): Promise<void> {
    await this.#restart(await this.#getBuildFolder(build), unlockKey);
    await this.finish();
  }

  /** `unlockKey` unlocks a manager with autolock after its start, and is "" otherwise. */
  async #restart(folder: string, unlockKey: string): Promise<void> {
    const { io, socket } = this.#environment;
    const swarmd = [resolveNodejs(folder), ...DAEMON_FLAGS, join(folder, PROGRAMS.swarmd)] as const;
    await restartDaemon({ ...io, swarmd }, socket, { lastLaunch: this.#setup?.launch });
    if (unlockKey === '') return;
    // A failure to unlock is ignored here: the `swarm` command that drives the upgrade will see that the manager is
    // still locked.
    await io.runHelper(
      resolveNodejs(folder),
      ['--', join(folder, PROGRAMS.swarm), '--host', socket, 'unlock'],
      unlockKey,
    );
  }

  #listBuildFolders(): Promise<Map<string, string>> {
    return this.#versions.listFolders(findUnpackedFolder(this.#setup?.program ?? ''));
  }

  async #getBuildFolder(build: string): Promise<string> {
    const folder = (await this.#listBuildFolders()).get(build);
    if (folder === undefined) throw new Error(`the files of ${build} are not in ${this.#versions.root}`);
    return folder;
  }
}

/** Looks for a background daemon first, and then for a systemd unit, in the same order as `restartDaemon`. */
function detectSetup({ io, socket }: InstallerEnvironment, record: UpgradeRecord | undefined): DaemonSetup | undefined {
  const daemon = findBackgroundDaemon(socket);
  if (daemon) return { program: daemon.program, stateDir: daemon.stateDir, launch: daemon };
  if (record?.setup.launch) return record.setup;
  const unit = findDaemonUnit(io, socket);
  if (!unit) return undefined;
  const { program = '', stateDir = DEFAULT_STATE_DIR } = readUnitPaths(unit);
  return { program, stateDir };
}

function findUpgradeBlocker(setup: DaemonSetup | undefined): string | undefined {
  if (!setup) return 'its swarmd was not started by "swarm init", "swarm join" or "swarm manager restore"';
  if ((findInstallPrefix(setup.program) ?? findUnpackedFolder(setup.program)) !== undefined) return undefined;
  return `its swarmd is ${setup.program}, which neither "npm install -g" nor a swarm command has installed`;
}

/** Debian's Node.js may come without npm. The fallback is npm's prefix on Debian. */
async function readNpmPrefix({ io }: InstallerEnvironment): Promise<string> {
  const { code, output } = await io.runHelper('npm', ['prefix', '--global'], '');
  return code === 0 ? output.trim() : '/usr/local';
}

const measureFreeSpace = (folder: string) => ({ folder, bytes: readFreeBytes(folder) });
