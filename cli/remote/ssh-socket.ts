/**
 * Connects to a Unix socket on another host, through the stdin and stdout of a relay script there. The script needs
 * only a Node.js, so it works with every version of swarm-ts, and with ssh servers that forbid port forwarding.
 */
import { Duplex, type Readable } from 'node:stream';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { FIND_RUNTIME_SCRIPT } from '../hosts/runtime/layout.js';
import { SkipToMarker } from './skip-to-marker.js';
import { NO_SUCH_PROGRAM, TRY_SUDO, type RemoteScript } from './script.js';
import { cleanSshOutput } from './ssh-login.js';

const CONNECTED_MARKER = 'connected';

/**
 * Connects to the socket, prints CONNECTED_MARKER, and then copies data in both directions. If it cannot connect, it
 * prints the error's code instead. Its arguments are socket paths, and it uses the first whose folder exists. If no
 * folder exists, as on a new host, it prints ENOENT without starting Node.js. `$ours` is the Node.js that runs the
 * relay: the one bundled with swarm-ts, or else the host's. The script uses sudo only for a socket that the user may
 * not open.
 */
export const RELAY_SCRIPT = `for socket; do [ -d "\${socket%/*}" ] && break; done
${FIND_RUNTIME_SCRIPT}
[ -x "$ours" ] || ours=$(command -v node) || exit ${NO_SUCH_PROGRAM}
[ -d "\${socket%/*}" ] || { printf ENOENT; exit; }
sudo=; [ -w "$socket" ] || [ ! -e "$socket" ] || ${TRY_SUDO}
exec $sudo "$ours" -e '
const socket = require("net").connect(process.argv[1]);
const end = (text) => process.stdout.write(text, () => process.exit());
const refuse = (error) => end(error.code);
socket.once("error", refuse).once("connect", () => {
  process.stdout.write("${CONNECTED_MARKER}");
  socket.off("error", refuse).on("error", () => {}).on("close", () => end("")).on("end", () => end(""));
  process.stdin.pipe(socket).pipe(process.stdout);
});' "$socket"`;

/**
 * Resolves when the relay script has connected. Rejects with SSH_NO_NODE if the host has no Node.js, with SSH_BROKEN,
 * or with the socket's error, such as ENOENT.
 */
export function connectRelay(relay: RemoteScript, host: string): Promise<Duplex> {
  const data = relay.stdout.pipe(new SkipToMarker(CONNECTED_MARKER));
  let stderr = '';
  relay.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
  const toError = (exitCode: number): Error => {
    if (exitCode === NO_SUCH_PROGRAM) return swarmError('SSH_NO_NODE', { host });
    if (exitCode !== 0)
      return swarmError('SSH_BROKEN', { host, said: `Node.js failed there: ${cleanSshOutput(stderr)}` });
    return Object.assign(new Error(`connect ${data.skippedText}`), { code: data.skippedText, syscall: 'connect' });
  };
  return new Promise((resolve, reject) => {
    data.once('mark', () => resolve(new RelaySocket(relay, data)));
    relay.exitCode.then((exitCode) => reject(toError(exitCode)), reject);
  });
}

/** Implements the parts of net.Socket that HTTP clients use. */
class RelaySocket extends Duplex {
  bytesRead = 0;
  readonly #relay: RemoteScript;
  readonly #data: Readable;

  constructor(relay: RemoteScript, data: Readable) {
    super({ allowHalfOpen: false, highWaterMark: limits.stream_buffer_bytes });
    this.#relay = relay;
    this.#data = data;
    data.on('data', (chunk: Buffer) => {
      this.bytesRead += chunk.length;
      if (!this.push(chunk)) data.pause();
    });
    // Only the exit code distinguishes the end of the data from a broken connection.
    data.once('end', () => {
      relay.exitCode.then(
        () => this.push(null),
        (error: unknown) => this.destroy(error as Error),
      );
    });
  }

  /**
   * No-ops: ssh detects an unresponsive host by itself, and the owner of the `SshHost` closes any remaining sessions.
   */
  readonly setTimeout = (): this => this;
  readonly setKeepAlive = (): this => this;
  readonly setNoDelay = (): this => this;
  readonly ref = (): this => this;
  readonly unref = (): this => this;

  override _read(): void {
    this.#data.resume();
  }
  /** As with a socket, what is written after the other side has closed is lost. */
  override _write(chunk: Buffer, _: BufferEncoding, done: () => void): void {
    this.#relay.stdin.write(chunk, () => done());
  }
  override _final(done: () => void): void {
    this.#relay.stdin.end();
    done();
  }
  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#relay.abandon();
    done(error);
  }
}
