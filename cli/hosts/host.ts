/**
 * A host on which the CLI installs or upgrades swarm-ts, usually over SSH. The CLI uploads an installer (a small
 * Node.js program), and runs it as root once for each request. "Runtime" here means the Node.js that runs swarm-ts on
 * the host.
 */
import { RUNTIME_FILE } from '../../host/runtime-file.js';
import { swarmError } from '../../lib/errors.js';
import { DEFAULT_HOST, parseSocketPath } from '../connect.js';
import { DEFAULT_STATE_DIR } from '../daemon.js';
import type { ScriptResult, SshHost } from '../remote/ssh.js';
import type { InstallerResponse, Installer, InstallerRequest } from './installer/requests.js';
import type { InstallerKit } from './packages.js';
import { PROGRAMS } from './release.js';
import { HostRuntime, type NeededRuntime } from './runtime/on-host.js';
import { withRootAccess, type ScriptShell } from './shell.js';

const INSTALLER_FOLDER = '/run/swarm-ts';
/**
 * Stores the installer from stdin. `$1` is its size, which is checked because a broken connection looks like the end of
 * the input.
 */
const UPLOAD_SCRIPT = `mkdir -p -m 700 ${INSTALLER_FOLDER} && cd ${INSTALLER_FOLDER} && cat >$$ && [ "$(wc -c <$$)" -eq "$1" ] && mv $$ installer.cjs`;
/** Runs the installer. `$1` is the path of a Node.js. */
const RUN_UNLOCKED_SCRIPT = `exec "$1" ${INSTALLER_FOLDER}/installer.cjs`;
/**
 * Runs the installer under a lock. An interrupted command may have left a restart of the daemon running, and the lock
 * makes this request wait for it. The request is read before the lock is taken, so that a stalled connection holds no
 * lock.
 */
const RUN_LOCKED_SCRIPT = `request=$(cat) && printf %s "$request" | flock ${INSTALLER_FOLDER}/lock "$1" ${INSTALLER_FOLDER}/installer.cjs`;

/**
 * Runs the `swarm` program in the folder `$1`, with arguments from stdin. That works with every version, and keeps the
 * arguments out of the process list.
 */
const RUN_SWARM_SCRIPT = `top=$1/../lib/node_modules/swarm-ts
node=$top/${RUNTIME_FILE}; [ -x "$node" ] || node=node
exec "$node" -e '
const main = fs.realpathSync(process.argv[1]);
process.argv = [process.execPath, main, ...JSON.parse(fs.readFileSync(0, "utf8"))];
import(url.pathToFileURL(main));' "$top/${PROGRAMS.swarm}"`;

/** Prints the files that show that swarmd has run on the host. `$1` is the control socket. */
const FIND_TRACES_SCRIPT = `for trace in "$1" ${DEFAULT_STATE_DIR}/node.json /etc/systemd/system/swarmd*.service; do
  [ ! -e "$trace" ] || echo "$trace"
done`;

/**
 * All methods throw the errors of `SshHost`, SUDO_NEEDED and INSTALLER_FAILED. The installer's methods need a Node.js,
 * so they upload one to a host that has none, and also throw the errors of `HostRuntime`.
 */
export class ManagedHost implements Installer {
  /** The host's address, for messages. */
  readonly name: string;
  /** Runs scripts as root. */
  readonly shell: ScriptShell;
  readonly #socket: string;
  readonly #installerSource: string;
  readonly #runtime: HostRuntime;
  #hasInstaller = false;

  /**
   * `socket` is the address of the control socket of the host's daemon. The `InstallerKit` has the installer's source
   * code, and provides a Node.js for hosts that have none.
   */
  constructor(name: string, shell: ScriptShell, socket: string, { installer, nodejsProvider }: InstallerKit) {
    this.name = name;
    this.shell = withRootAccess(shell, name);
    this.#socket = socket;
    this.#installerSource = installer;
    this.#runtime = new HostRuntime(name, (...call) => this.#runScript(...call), nodejsProvider);
  }

  /** Returns the Node.js that `unpack` would send. Changes nothing. Throws the errors of `HostRuntime`. */
  findNeededRuntime(): Promise<NeededRuntime | undefined> {
    return this.#runtime.findNeeded();
  }

  /** Whether a swarmd has ever been started here. Changes nothing. */
  async hasDaemonTraces(): Promise<boolean> {
    return (await this.#runScript(FIND_TRACES_SCRIPT, '', [parseSocketPath(this.#socket)])) !== '';
  }

  /** Runs the `swarm` program in the host's folder `bin`. The arguments may contain secrets. */
  runSwarm(bin: string, args: readonly string[]): Promise<ScriptResult> {
    const input = JSON.stringify(['--host', this.#socket, ...args]);
    return this.shell.run(RUN_SWARM_SCRIPT, { args: [bin], input });
  }

  /** Returns the status of the host's daemon. */
  readonly status = this.#bindInstallerMethod('status', RUN_UNLOCKED_SCRIPT);
  /** Returns the swarm's nodes. */
  readonly view = this.#bindInstallerMethod('view', RUN_UNLOCKED_SCRIPT);
  /** Unlocks the host's manager, if autolock has locked it. */
  readonly unlock = this.#bindInstallerMethod('unlock', RUN_UNLOCKED_SCRIPT);
  /** Describes the installation on the host. */
  readonly survey = this.#bindInstallerMethod('survey', RUN_LOCKED_SCRIPT);
  /** Packs an installed version into a package. */
  readonly pack = this.#bindInstallerMethod('pack', RUN_LOCKED_SCRIPT);
  /** Unpacks the package of a new version on the host. */
  readonly unpack = this.#bindInstallerMethod('unpack', RUN_LOCKED_SCRIPT);
  /** Restarts the daemon with another version. */
  readonly switchTo = this.#bindInstallerMethod('switchTo', RUN_LOCKED_SCRIPT);
  /** Undoes `switchTo`. */
  readonly goBack = this.#bindInstallerMethod('goBack', RUN_LOCKED_SCRIPT);
  /** Makes a version the host's `swarm` command. */
  readonly adopt = this.#bindInstallerMethod('adopt', RUN_LOCKED_SCRIPT);
  /** Ends an upgrade. */
  readonly finish = this.#bindInstallerMethod('finish', RUN_LOCKED_SCRIPT);

  #bindInstallerMethod<M extends keyof Installer>(method: M, script: string): Installer[M] {
    const call = async (argument: unknown): Promise<unknown> => {
      if (!this.#hasInstaller)
        await this.#runScript(UPLOAD_SCRIPT, this.#installerSource, [String(Buffer.byteLength(this.#installerSource))]);
      this.#hasInstaller = true;
      const runtime = method === 'unpack' ? await this.#runtime.provideForNewVersion() : undefined;
      const request: InstallerRequest = { socket: this.#socket, runtime, method, argument };
      const nodePath = await this.#runtime.provideForInstaller();
      const response = JSON.parse(
        await this.#runScript(script, JSON.stringify(request), [nodePath]),
      ) as InstallerResponse;
      if (method === 'adopt') this.#runtime.invalidateFacts();
      if ('error' in response) throw swarmError('INSTALLER_FAILED', { host: this.name, why: response.error });
      return response.value;
    };
    return call as Installer[M];
  }

  async #runScript(script: string, input: string | Uint8Array, args: readonly string[] = []): Promise<string> {
    const { code, stdout, stderr } = await this.shell.run(script, { args, input });
    if (code === 0) return stdout;
    this.#hasInstaller = false; // a reboot empties /run
    // Long lines are dropped: Node.js prints the source line of an error, and the installer is one long line.
    const errorLines = stderr.split('\n').filter((line) => line.trim() !== '' && line.length < 500);
    throw swarmError('INSTALLER_FAILED', { host: this.name, why: errorLines.join('\n') || `exit code ${code}` });
  }
}

/** The caller closes `ssh`. */
export function createSshHost(ssh: SshHost, kit: InstallerKit): ManagedHost {
  const { text, socket } = ssh.address;
  return new ManagedHost(text, ssh, socket === undefined ? DEFAULT_HOST : `unix://${socket}`, kit);
}
