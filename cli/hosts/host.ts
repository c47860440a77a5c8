/** A host on which a command installs swarm-ts. */
import { swarmError } from '../../lib/errors.js';
import { DEFAULT_HOST } from '../connect.js';
import type { ScriptResult, SshHost } from '../remote/ssh.js';
import type { Answer, Installer, Request } from './installer/requests.js';
import { FACTS_SCRIPT, lacksOf } from './needs.js';
import { asRoot, type Shell } from './shell.js';

const FOLDER = '/run/swarm-ts';
/** `$1`: the size of the program. A connection that breaks looks like the end of the input. */
const RECEIVE = `mkdir -p -m 700 ${FOLDER} && cd ${FOLDER} && cat >$$ && [ "$(wc -c <$$)" -eq "$1" ] && mv $$ installer.cjs`;
const READ = `exec node ${FOLDER}/installer.cjs`;
/** Waits for a restart that an interrupted command has left running. */
const CHANGE = `exec flock ${FOLDER}/lock node ${FOLDER}/installer.cjs`;

/** Runs the `swarm` at `$1` with the words in its input. Every version takes them so, and no list of processes has them. */
const SWARM = `exec node -e '
const main = fs.realpathSync(process.argv[1]);
process.argv = [process.execPath, main, ...JSON.parse(fs.readFileSync(0, "utf8"))];
import(url.pathToFileURL(main));' "$1"`;

/** All methods throw the errors of `SshHost`, SUDO_NEEDED and INSTALLER_FAILED. */
export class Host implements Installer {
  /** For messages: its address. */
  readonly name: string;
  readonly #shell: Shell;
  readonly #socket: string;
  readonly #program: string;
  #hasProgram = false;

  /** `socket`: the address of its daemon's control socket. `program`: the installer's code. */
  constructor(name: string, shell: Shell, socket: string, program: string) {
    this.name = name;
    this.#shell = asRoot(shell, name);
    this.#socket = socket;
    this.#program = program;
  }

  /** Throws HOST_LACKS. Other methods need Node.js on the host. */
  async check(hasOwnEngine: boolean): Promise<void> {
    const lacks = lacksOf(await this.#must(FACTS_SCRIPT, ''), hasOwnEngine);
    if (lacks.length > 0)
      throw swarmError('HOST_LACKS', { host: this.name, lines: lacks.map((lack) => `\n${lack}`).join('') });
  }

  /** Runs the `swarm` in a folder of the host. The words may contain secrets. */
  swarm(bin: string, words: readonly string[]): Promise<ScriptResult> {
    const input = JSON.stringify(['--host', this.#socket, ...words]);
    return this.#shell.run(SWARM, { args: [`${bin}/swarm`], input });
  }

  readonly status = this.#method('status', READ);
  readonly view = this.#method('view', READ);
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
      const request: Request = { socket: this.#socket, method, argument };
      const answer = JSON.parse(await this.#must(script, JSON.stringify(request))) as Answer;
      if ('error' in answer) throw swarmError('INSTALLER_FAILED', { host: this.name, why: answer.error });
      return answer.value;
    };
    return call as Installer[M];
  }

  async #must(script: string, input: string, args: readonly string[] = []): Promise<string> {
    const { code, stdout, stderr } = await this.#shell.run(script, { args, input });
    if (code === 0) return stdout;
    this.#hasProgram = false; // a reboot empties /run
    // Node.js prints the line of code with an error, which is the whole program.
    const said = stderr.split('\n').filter((line) => line.trim() !== '' && line.length < 500);
    throw swarmError('INSTALLER_FAILED', { host: this.name, why: said.join('\n') || `exit code ${code}` });
  }
}

/** The caller closes `ssh`. */
export function hostOver(ssh: SshHost, program: string): Host {
  const { text, socket } = ssh.address;
  return new Host(text, ssh, socket === undefined ? DEFAULT_HOST : `unix://${socket}`, program);
}
