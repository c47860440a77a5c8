/** Runs scripts on another host and opens its local sockets, through the user's own ssh. */
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { Readable, type Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { swarmError } from '../../lib/errors.js';
import type { EnvVariables } from '../author.js';
import { SkipToMarker } from './skip-to-marker.js';
import type { RemoteScript } from './script.js';
import type { SshAddress } from './ssh-address.js';
import { cleanSshOutput, SshLogin, type SshLoginOptions } from './ssh-login.js';
import { RELAY_SCRIPT, connectRelay } from './ssh-socket.js';

export { parseSshAddress, type SshAddress } from './ssh-address.js';

export interface ScriptOptions {
  /** The script's "$1", "$2" and so on. They may contain any text. */
  args?: readonly string[];
  input?: string | Uint8Array | Readable;
}

export interface ScriptResult {
  code: number;
  stdout: string;
  stderr: string;
}

/** The exit code of ssh for its own errors. Scripts must not use it. */
const SSH_ERROR_EXIT_CODE = 255;
/** Each script prints this first, so that the output of the login before it can be dropped. */
const START_MARKER = 'swarm-ts: the script begins';
/**
 * Reads a script from the first line of stdin, and runs it. That way the user's shell, which may be fish or csh, has
 * nothing to interpret, and the process list shows neither the script nor its arguments.
 */
const BOOTSTRAP_COMMAND = `exec sh -c 'IFS= read -r script && eval "$(printf %b "$script")"'`;

function encodeScript(script: string, args: readonly string[]): string {
  // Quotes the arguments here, because `shellQuote` writes control characters as $'…', which not every sh understands.
  const quotedArgs = args.map((arg) => `'${arg.replaceAll("'", `'\\''`)}'`);
  const fullScript = `set -- ${quotedArgs.join(' ')}; echo '${START_MARKER}'; echo '${START_MARKER}' >&2\n${script}`;
  return `${fullScript.replaceAll('\\', '\\\\').replaceAll('\n', '\\n')}\n`;
}

/**
 * A host that is reached through ssh. It logs in on first use, and again after the connection broke. All methods throw
 * SSH_MISSING, SSH_FAILED, SSH_NO_SHELL and SSH_BROKEN. Callers must `close()` it.
 */
export class SshHost {
  readonly address: SshAddress;
  readonly #env: EnvVariables;
  readonly #options: SshLoginOptions;
  readonly #sessions = new Set<ChildProcessWithoutNullStreams>();
  #login: SshLogin | undefined;
  #isClosed = false;

  /** `env` is the environment for ssh, including the PATH in which to find it. */
  constructor(address: SshAddress, env: EnvVariables, options: SshLoginOptions = {}) {
    this.#options = options;
    this.address = address;
    this.#env = env;
  }

  /** Runs an sh script to completion, and collects its output. A non-zero exit code is returned, not thrown. */
  async run(script: string, { args, input = '' }: ScriptOptions = {}): Promise<ScriptResult> {
    const running = await this.start(script, args);
    const inputError = new Promise<never>((_, reject) => {
      if (input instanceof Readable) input.once('error', reject).pipe(running.stdin);
      else running.stdin.end(input);
    });
    try {
      const outcome = Promise.all([running.exitCode, text(running.stdout), text(running.stderr)]);
      const [code, stdout, stderr] = await Promise.race([outcome, inputError]);
      return { code, stdout, stderr };
    } finally {
      running.abandon();
    }
  }

  /** Starts an sh script. Resolves when the script is running. */
  async start(script: string, args: readonly string[] = []): Promise<RemoteScript> {
    const login = await this.#ensureLogin();
    const host = this.address.text;
    const session = login.startSession(BOOTSTRAP_COMMAND);
    this.#sessions.add(session);
    session.stdin.on('error', () => undefined); // a script may exit without reading stdin
    session.stdin.write(encodeScript(script, args));
    const stdout = session.stdout.pipe(new SkipToMarker(`${START_MARKER}\n`));
    const stderr = session.stderr.pipe(new SkipToMarker(`${START_MARKER}\n`));
    const exitCode = new Promise<number>((resolve, reject) => {
      session.once('error', reject).once('close', (code) => {
        this.#sessions.delete(session);
        if (code !== null && code !== SSH_ERROR_EXIT_CODE) resolve(code);
        else reject(swarmError('SSH_BROKEN', { host, said: login.errorOutput || 'ssh has ended' }));
      });
    });
    await new Promise((resolve, reject) => {
      stdout.once('mark', resolve);
      exitCode.then((code) => {
        const output =
          cleanSshOutput(stdout.skippedText + stderr.skippedText) || `its shell ends with exit code ${code}`;
        reject(swarmError('SSH_NO_SHELL', { host, said: output }));
      }, reject);
    });
    return { stdin: session.stdin, stdout, stderr, exitCode, abandon: () => killSession(session) };
  }

  /**
   * Connects to a Unix socket on the host: the first of `paths` whose folder exists. Also throws SSH_NO_NODE if the
   * host has no Node.js, or the connection's error as Node.js reports it, with a `code` such as ENOENT or EACCES.
   */
  async open(...paths: string[]): Promise<Duplex> {
    return connectRelay(await this.start(RELAY_SCRIPT, paths), this.address.text);
  }

  /** Ends all sessions and the login. */
  close(): void {
    this.#isClosed = true;
    this.#sessions.forEach(killSession);
    this.#login?.close();
  }

  async #ensureLogin(): Promise<SshLogin> {
    if (this.#isClosed) throw swarmError('SSH_BROKEN', { host: this.address.text, said: 'it was closed' });
    if (!this.#login || this.#login.hasExited) this.#login = new SshLogin(this.address, this.#env, this.#options);
    const login = this.#login;
    await login.ready;
    return login;
  }
}

function killSession(session: ChildProcessWithoutNullStreams): void {
  session.kill();
  for (const pipe of [session.stdin, session.stdout, session.stderr]) pipe.destroy();
}
