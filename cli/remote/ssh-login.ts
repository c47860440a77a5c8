/**
 * One ssh connection to a host, which all sessions of a command share (ControlMaster in ssh_config(5)), so that ssh
 * prompts for a password or passphrase only once. The user's own ssh and its configuration decide which host keys are
 * trusted.
 */
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { EnvVariables } from '../author.js';
import { NO_SUCH_PROGRAM } from './script.js';
import { toSshArguments, type SshAddress } from './ssh-address.js';

const FOLDER_PREFIX = 'swarm-ssh-';
const SOCKET_NAME = 'login';
/**
 * macOS has 104 bytes for the path of a socket, including the final zero byte. ssh first binds a name that is 17 bytes
 * longer.
 */
const SOCKET_PATH_MAX = 104 - 1 - 17;

const toOptionFlags = (settings: readonly string[]): string[] => settings.flatMap((setting) => ['-o', setting]);

/**
 * How long a host may stay silent: until its banner, and afterwards, in probes of 2 s. ssh applies the second limit to
 * the key exchange and the authentication too. The user's own ConnectTimeout takes precedence for the login.
 */
const TIMEOUTS = {
  short: { connect: 'ConnectTimeout=5', silence: 'ServerAliveCountMax=4' },
  long: { connect: 'ConnectTimeout=30', silence: 'ServerAliveCountMax=15' },
};
const COMMON_OPTIONS = toOptionFlags([
  'ServerAliveInterval=2',
  // Overrides the user's settings for interactive sessions, which would interfere.
  'RemoteCommand=none',
  'RequestTTY=no',
  'ClearAllForwardings=yes',
  'ControlPersist=no',
]);
/** ssh runs LocalCommand once it has logged in and accepts sessions, so the output of `echo` signals readiness. */
const MASTER_OPTIONS = ['-N', ...toOptionFlags(['ControlMaster=yes', 'PermitLocalCommand=yes', 'LocalCommand=echo'])];
const NO_PROMPTS = toOptionFlags(['BatchMode=yes']);
/**
 * If the server allows no more sessions on one connection, ssh opens another connection. It cannot prompt the user
 * then.
 */
const SESSION_OPTIONS = [...toOptionFlags(['ControlMaster=no', 'PermitLocalCommand=no']), ...NO_PROMPTS];

/**
 * Runs ssh until stdin closes, so that nothing is left behind even if this process is killed. ssh keeps the terminal
 * for its prompts, but ignores Ctrl-C, because commands may need the connection to clean up.
 */
const WRAPPER_SCRIPT = `folder=$1 timeout=$2; shift 2
exec 3<&0
trap '' INT HUP PIPE
trap : TERM
case $(ssh -G "$@" </dev/null 2>&1) in *'connecttimeout none'*) set -- -o "$timeout" "$@" ;; esac
ssh "$@" & ssh=$!
{ read -r _ <&3; kill $ssh; } >/dev/null 2>&1 &
wait $ssh; code=$?
kill $! 2>/dev/null
rm -rf "$folder"
exit $code`;

/**
 * Returns $TMPDIR. Falls back to /tmp if a socket's path there would be too long, or has characters that ssh expands.
 */
export function chooseSocketFolder({ TMPDIR: folder = '' }: EnvVariables): string {
  const longest = join(folder, `${FOLDER_PREFIX}XXXXXX`, SOCKET_NAME);
  return /^\/[\w./+-]*$/.test(folder) && longest.length <= SOCKET_PATH_MAX ? folder : '/tmp';
}

export interface SshLoginOptions {
  /** Whether ssh may prompt, as for a password. Default: true. */
  mayAsk?: boolean;
  /**
   * Gives up on a silent host within seconds, although it may only be busy. For callers that can continue without the
   * host, such as at another address. Default: false.
   */
  failFast?: boolean;
}

export class SshLogin {
  /** Resolves when sessions can start. Rejects with SSH_MISSING or SSH_FAILED. */
  readonly ready: Promise<void>;
  readonly #address: SshAddress;
  readonly #env: EnvVariables;
  readonly #socket: string;
  readonly #timeouts: { connect: string; silence: string };
  readonly #wrapper: ChildProcessWithoutNullStreams;
  #stderr = '';

  constructor(address: SshAddress, env: EnvVariables, { mayAsk = true, failFast = false }: SshLoginOptions) {
    const folder = mkdtempSync(join(chooseSocketFolder(env), FOLDER_PREFIX));
    this.#address = address;
    this.#env = env;
    this.#socket = join(folder, SOCKET_NAME);
    this.#timeouts = failFast ? TIMEOUTS.short : TIMEOUTS.long;
    const args = this.#buildArguments([...MASTER_OPTIONS, ...(mayAsk ? [] : NO_PROMPTS)]);
    const wrapper = spawn('/bin/sh', ['-c', WRAPPER_SCRIPT, 'sh', folder, this.#timeouts.connect, ...args], { env });
    this.#wrapper = wrapper;
    wrapper.stdin.on('error', () => undefined); // the exit code is more informative
    wrapper.stderr.setEncoding('utf8').on('data', (text: string) => (this.#stderr += text));
    this.ready = new Promise((resolve, reject) => {
      wrapper.stdout.once('data', () => {
        this.#stderr = ''; // a login banner is not part of later errors
        resolve();
      });
      wrapper.once('error', reject).once('close', (code) => reject(this.#createError(code)));
    });
  }

  get hasExited(): boolean {
    return this.#wrapper.exitCode !== null || this.#wrapper.signalCode !== null;
  }
  /** What ssh has printed since the login, such as why the connection broke. */
  get errorOutput(): string {
    return cleanSshOutput(this.#stderr);
  }

  /** Starts a command line in the user's shell on the host. The terminal's signals do not reach the session. */
  startSession(command: string): ChildProcessWithoutNullStreams {
    const args = this.#buildArguments(['-o', this.#timeouts.connect, ...SESSION_OPTIONS]);
    return spawn('ssh', [...args, command], { env: this.#env, detached: true });
  }

  close(): void {
    // A program that ssh has started, such as a proxy, may keep the pipes open.
    for (const pipe of [this.#wrapper.stdin, this.#wrapper.stdout, this.#wrapper.stderr]) pipe.destroy();
  }

  #buildArguments(options: readonly string[]): string[] {
    const common = ['-S', this.#socket, '-o', this.#timeouts.silence, ...COMMON_OPTIONS];
    return [...common, ...options, ...toSshArguments(this.#address)];
  }

  #createError(code: number | null): SwarmError {
    const host = this.#address.text;
    if (code === NO_SUCH_PROGRAM) return swarmError('SSH_MISSING', { host });
    const command = ['ssh', ...toSshArguments(this.#address)].map(shellQuote).join(' ');
    return swarmError('SSH_FAILED', { host, said: this.errorOutput || 'ssh has ended', command });
  }
}

/** ssh ends its lines with CRLF. */
export const cleanSshOutput = (text: string): string => text.replaceAll('\r', '').trim();
