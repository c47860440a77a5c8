/**
 * A local socket of another host, as the input and output of a script there. The script needs only Node.js, so it works
 * with every version of swarm-ts, and with servers that forbid ssh to forward ports.
 */
import { Duplex } from 'node:stream';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { AfterMark } from './after-mark.js';
import { NO_SUCH_PROGRAM, plainLines } from './ssh-login.js';
import type { Script } from './ssh.js';

const CONNECTED = 'connected';

/** Prints CONNECTED and then copies both ways, or else prints the code of the error. `$1`: the socket's path. */
export const RELAY = `exec node -e '
const socket = require("net").connect(process.argv[1]);
const end = (text) => process.stdout.write(text, () => process.exit());
const refuse = (error) => end(error.code);
socket.once("error", refuse).once("connect", () => {
  process.stdout.write("${CONNECTED}");
  socket.off("error", refuse).on("error", () => {}).on("close", () => end("")).on("end", () => end(""));
  process.stdin.pipe(socket).pipe(process.stdout);
});' "$1"`;

/** Resolves when RELAY has connected. Throws as `SshHost.open` does. */
export function socketOf(relay: Script, host: string, path: string): Promise<Duplex> {
  const data = relay.stdout.pipe(new AfterMark(CONNECTED));
  let said = '';
  relay.stderr.setEncoding('utf8').on('data', (text: string) => (said += text));
  const failureOf = (exitCode: number): Error => {
    if (exitCode === NO_SUCH_PROGRAM) return swarmError('SSH_NO_NODE', { host });
    if (exitCode !== 0) return swarmError('SSH_BROKEN', { host, said: `Node.js failed there: ${plainLines(said)}` });
    return Object.assign(new Error(`connect ${data.before} ${path}`), { code: data.before, syscall: 'connect' });
  };
  return new Promise((resolve, reject) => {
    data.once('mark', () => resolve(asDuplex(relay, data)));
    relay.ended.then((exitCode) => reject(failureOf(exitCode)), reject);
  });
}

function asDuplex(relay: Script, data: AfterMark): Duplex {
  const socket = new Duplex({
    allowHalfOpen: false,
    highWaterMark: limits.stream_buffer_bytes,
    read: () => void data.resume(),
    // As with a socket, what is written after the other side has closed is lost.
    write: (chunk: Buffer, _, done) => void relay.stdin.write(chunk, () => done()),
    final: (done) => {
      relay.stdin.end();
      done();
    },
    destroy: (error, done) => {
      relay.abandon();
      done(error);
    },
  });
  data.on('data', (chunk: Buffer) => socket.push(chunk) || data.pause());
  // Only the exit code tells the end of the data from a connection that broke.
  data.once('end', () => {
    relay.ended.then(
      () => socket.push(null),
      (error: unknown) => socket.destroy(error as Error),
    );
  });
  return socket;
}
