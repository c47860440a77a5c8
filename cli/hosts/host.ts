/**
 * A host on which a command installs or upgrades swarm-ts. The command uploads the installer (a small Node.js program),
 * and runs it as root once for each request.
 */
import { RUNTIME_FILE } from '../../host/runtime-file.js';
import { swarmError } from '../../lib/errors.js';
import { DEFAULT_HOST, socketPath } from '../connect.js';
import { DEFAULT_STATE_DIR } from '../daemon.js';
import type { ScriptResult, SshHost } from '../remote/ssh.js';
import type { Answer, Installer, Request } from './installer/requests.js';
import type { Kit } from './packages.js';
import { PROGRAMS } from './release.js';
import { HostRuntime, type NeededRuntime } from './runtime/on-host.js';
import { asRoot, type Shell } from './shell.js';

const FOLDER = '/run/swarm-ts';
/**
 * Stores the installer from stdin. `$1` is its size, which is checked because a broken connection looks like the end of
 * the input.
 */
const RECEIVE = `mkdir -p -m 700 ${FOLDER} && cd ${FOLDER} && cat >$$ && [ "$(wc -c <$$)" -eq "$1" ] && mv $$ installer.cjs`;
/** Runs the installer. `$1` is the path of a Node.js. */
const READ = `exec "$1" ${FOLDER}/installer.cjs`;
/**
 * Runs the installer under a lock, which waits for a restart that an interrupted command has left running. The request
 * is read before the lock is taken, so that a stalled connection holds no lock.
 */
const CHANGE = `request=$(cat) && printf %s "$request" | flock ${FOLDER}/lock "$1" ${FOLDER}/installer.cjs`;

/**
 * Runs the `swarm` program in the folder `$1`, with arguments from stdin. That works with every version, and keeps the
 * arguments out of the process list.
 */
const SWARM = `top=$1/../lib/node_modules/swarm-ts
node=$top/${RUNTIME_FILE}; [ -x "$node" ] || node=node
exec "$node" -e '
const main = fs.realpathSync(process.argv[1]);
process.argv = [process.execPath, main, ...JSON.parse(fs.readFileSync(0, "utf8"))];
import(url.pathToFileURL(main));' "$top/${PROGRAMS.swarm}"`;

/** Prints the files that show that swarmd has run on the host. `$1` is the control socket. */
const TRACES = `for trace in "$1" ${DEFAULT_STATE_DIR}/node.json /etc/systemd/system/swarmd*.service; do
  [ ! -e "$trace" ] || echo "$trace"
done`;

/**
 * All methods throw the errors of `SshHost`, SUDO_NEEDED and INSTALLER_FAILED. The installer's methods need a Node.js,
 * so they upload one to a host that has none, and also throw the errors of `HostRuntime`.
 */
export class Host implements Installer {
  /** The host's address, for messages. */
  readonly name: string;
  /** Runs scripts as root. */
  readonly shell: Shell;
  readonly #socket: string;
  readonly #program: string;
  readonly #runtime: HostRuntime;
  #hasProgram = false;

  /** `socket` is the address of the control socket of the host's daemon. */
  constructor(name: string, shell: Shell, socket: string, { installer, supply }: Kit) {
    this.name = name;
    this.shell = asRoot(shell, name);
    this.#socket = socket;
    this.#program = installer;
    this.#runtime = new HostRuntime(name, (...call) => this.#must(...call), supply);
  }

  /** Returns the Node.js that `unpack` would send. Changes nothing. Throws the errors of `HostRuntime`. */
  runtimeNeeded(): Promise<NeededRuntime | undefined> {
    return this.#runtime.needed();
  }

  /** Whether a swarmd has ever been started here. Changes nothing. */
  async hasTraces(): Promise<boolean> {
    return (await this.#must(TRACES, '', [socketPath(this.#socket)])) !== '';
  }

  /** Runs the `swarm` program in the host's folder `bin`. The arguments may contain secrets. */
  swarm(bin: string, words: readonly string[]): Promise<ScriptResult> {
    const input = JSON.stringify(['--host', this.#socket, ...words]);
    return this.shell.run(SWARM, { args: [bin], input });
  }

  readonly status = this.#method('status', READ);
  readonly view = this.#method('view', READ);
  readonly unlock = this.#method('unlock', READ);
  readonly survey = this.#method('survey', CHANGE);
  readonly pack = this.#method('pack', CHANGE);
  readonly unpack = this.#method('unpack', CHANGE);
  readonly switchTo = this.#method('switchTo', CHANGE);
  readonly goBack = this.#method('goBack', CHANGE);
  readonly adopt = this.#method('adopt', CHANGE);
  readonly finish = this.#method('finish', CHANGE);

  #method<M extends keyof Installer>(method: M, script: string): Installer[M] {
    const call = async (argument: unknown): Promise<unknown> => {
      if (!this.#hasProgram) await this.#must(RECEIVE, this.#program, [String(Buffer.byteLength(this.#program))]);
      this.#hasProgram = true;
      const runtime = method === 'unpack' ? await this.#runtime.forNewVersion() : undefined;
      const request: Request = { socket: this.#socket, runtime, method, argument };
      const node = await this.#runtime.forInstaller();
      const answer = JSON.parse(await this.#must(script, JSON.stringify(request), [node])) as Answer;
      if (method === 'adopt') this.#runtime.forget();
      if ('error' in answer) throw swarmError('INSTALLER_FAILED', { host: this.name, why: answer.error });
      return answer.value;
    };
    return call as Installer[M];
  }

  async #must(script: string, input: string | Uint8Array, args: readonly string[] = []): Promise<string> {
    const { code, stdout, stderr } = await this.shell.run(script, { args, input });
    if (code === 0) return stdout;
    this.#hasProgram = false; // a reboot empties /run
    // Long lines are dropped: Node.js prints the source line of an error, and the installer is one long line.
    const said = stderr.split('\n').filter((line) => line.trim() !== '' && line.length < 500);
    throw swarmError('INSTALLER_FAILED', { host: this.name, why: said.join('\n') || `exit code ${code}` });
  }
}

/** The caller closes `ssh`. */
export function hostOver(ssh: SshHost, kit: Kit): Host {
  const { text, socket } = ssh.address;
  return new Host(text, ssh, socket === undefined ? DEFAULT_HOST : `unix://${socket}`, kit);
}
