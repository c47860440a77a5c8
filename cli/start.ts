/**
 * Starts `swarm`: implements `Io`, the CLI's interface to the outside world, with this process, its streams and the
 * real clock, and runs the command line.
 */
import { once } from 'node:events';
import { closeSync, existsSync, fstatSync, openSync, readSync, statSync, writeSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { SystemClock } from '../lib/clock.js';
import { DAEMON_FLAGS } from '../host/daemon-flags.js';
import { swarmError } from '../lib/errors.js';
import { raiseConnectAttemptTimeout } from '../lib/connect-timeout.js';
import { limits } from '../lib/limits.js';
import { SystemRandom } from '../lib/random.js';
import { BUILD } from '../lib/version.js';
import type { Io } from './app.js';
import { exitCodes } from './exit-codes.js';
import { getNodejsOrigin } from './hosts/runtime/origin.js';
import { run } from './program.js';
import type { TerminalSize } from './terminal.js';
import { decodeText } from '../lib/decode-text.js';

/** Runs `read`, and converts its error to FILE_UNREADABLE. */
function withFileError<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const detail = { ENOENT: 'no such file', EISDIR: 'it is a folder', EACCES: 'permission denied' }[code ?? ''];
    throw swarmError('FILE_UNREADABLE', { path, detail: detail ?? message }, { cause: error });
  }
}
const CHUNK_BYTES = 1024 * 1024;

/** Returns at most `maxBytes` from the beginning of a file, which may be an endless device. */
function readBytes(path: string, maxBytes: number): Uint8Array {
  return withFileError(path, () => {
    const fd = openSync(path, 'r');
    try {
      const chunks: Buffer[] = [];
      let length = 0;
      for (let bytesRead = -1; bytesRead !== 0 && length < maxBytes; length += bytesRead) {
        const chunk = Buffer.alloc(Math.min(maxBytes - length, CHUNK_BYTES));
        bytesRead = readSync(fd, chunk, 0, chunk.length, null);
        chunks.push(chunk.subarray(0, bytesRead));
      }
      return Buffer.concat(chunks);
    } finally {
      closeSync(fd);
    }
  });
}

async function readStdinBytes(maxBytes: number): Promise<Uint8Array> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of process.stdin as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    length += chunk.length;
    if (length >= maxBytes) break;
  }
  return Buffer.concat(chunks).subarray(0, maxBytes);
}

const TEXT_BYTES_MAX = limits.text_file_bytes_max;

/** Throws FILE_UNREADABLE if a file is larger than any real text, or is not text. */
function decodeTextFile(path: string, bytes: Uint8Array): string {
  const decoded =
    bytes.length > TEXT_BYTES_MAX ? { error: `it is larger than ${TEXT_BYTES_MAX} bytes` } : decodeText(bytes);
  if ('text' in decoded) return decoded.text;
  throw swarmError('FILE_UNREADABLE', { path, detail: decoded.error });
}

/** Some terminals report a size of 0. */
const getTerminalSize = (): TerminalSize => ({
  rows: process.stderr.rows || 24,
  columns: process.stderr.columns || 80,
});

const runHelper: Io['runHelper'] = async (...call) => (await import('../host/run-program.js')).runHelper(...call);

const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
let stoppedBy: NodeJS.Signals | undefined;

const io: Io = {
  out: (data) => void process.stdout.write(data),
  drained: async () => {
    for (const stream of [process.stdout, process.stderr]) if (stream.writableNeedDrain) await once(stream, 'drain');
  },
  err: (data) => void process.stderr.write(data),
  ...(process.stderr.isTTY ? { terminalSize: getTerminalSize } : {}),
  isOnTerminal: process.stdout.isTTY && process.stderr.isTTY,
  hasColours: process.stdout.isTTY && !process.env['NO_COLOR'] && process.env['TERM'] !== 'dumb',
  env: process.env,
  nodejsOrigin: getNodejsOrigin(process.env),
  cwd: process.cwd(),
  clock: new SystemClock(),
  random: new SystemRandom(),
  readFile: (path) => decodeTextFile(path, readBytes(path, TEXT_BYTES_MAX + 1)),
  readBytes,
  isFolder: (path) => withFileError(path, () => statSync(path).isDirectory()),
  readStdin: async () => decodeTextFile('-', await readStdinBytes(TEXT_BYTES_MAX + 1)),
  readStdinBytes,
  // Few commands run programs or prompt the user, so that code is imported lazily.
  runHelper,
  readLine: async (prompt, signal) =>
    (await import('./read-line.js')).readLine(prompt, process.stdin, process.stderr, signal),
  readSecret: async (prompt, options) =>
    (await import('./read-line.js')).readSecret(prompt, process.stdin, process.stderr, options),
  onInterrupt: (listener) => {
    process.once('SIGINT', listener);
    return () => void process.off('SIGINT', listener);
  },
  onStop: (listener) => {
    const removeListeners = (): void => STOP_SIGNALS.forEach((signal) => process.off(signal, stop));
    const stop = (signal: NodeJS.Signals): void => {
      removeListeners(); // a second signal kills the process
      stoppedBy = signal;
      listener();
    };
    for (const signal of STOP_SIGNALS) process.on(signal, stop);
    return removeListeners;
  },
  terminal: async () => (await import('./terminal.js')).getProcessTerminal(),
  version: BUILD,
  ...(existsSync('/run/systemd/system') ? { unitFolder: '/etc/systemd/system' } : {}), // sd_booted(3)
  checkHost: async (engine, stateDir) => {
    const [{ checkHost }, { checkNetworks }, { createHostView }] = await Promise.all([
      import('../host/check.js'),
      import('../host/check-networks.js'),
      import('../host/view.js'),
    ]);
    const view = createHostView(runHelper, engine, io.clock);
    return (await Promise.all([checkHost(view, stateDir), checkNetworks(view)])).flat();
  },
  swarmd: [process.execPath, ...DAEMON_FLAGS, join(import.meta.dirname, '../node/main.js')],
  /**
   * The command that runs a simulated manager, with which `swarm migrate save` tries out a migration from Docker Swarm.
   */
  trialManager: [process.execPath, join(import.meta.dirname, '../node/trial.js')],
};

/** EPIPE is not an error: a reader that has seen enough, such as `head`, closes the pipe. */
function exitOnOutputError({ code, message }: NodeJS.ErrnoException): never {
  if (code === 'EPIPE') process.exit(0);
  process.stderr.write(`Error: cannot write standard output: ${message}\n`);
  process.exit(1);
}
process.stdout.on('error', exitOnOutputError);
// Retry short writes: Node.js calls write(2) only once for a file, and does not check how much of the data a full disk
// has accepted.
if (fstatSync(process.stdout.fd).isFile()) {
  process.stdout._write = (chunk: Buffer, _encoding, done) => {
    try {
      for (let offset = 0; offset < chunk.length;) offset += writeSync(process.stdout.fd, chunk, offset);
    } catch (error) {
      exitOnOutputError(error as NodeJS.ErrnoException);
    }
    done();
  };
}

// Exiting explicitly when the event loop is empty saves the time that Node.js would spend freeing its heap. If no exit
// code is set by then, the loop has run dry while the command was still waiting, which is a failure.
process.once('beforeExit', () => process.exit(process.exitCode ?? exitCodes.failed));
raiseConnectAttemptTimeout();
void run(process.argv.slice(2), io).then((code) => {
  // After a signal, use the exit code that shells report for a program killed by that signal.
  process.exitCode = stoppedBy && code === exitCodes.interrupted ? 128 + constants.signals[stoppedBy] : code;
});
