/**
 * Loaded with `--import` into each manager and each process of simulated nodes. It measures the process from inside, and
 * answers on a socket in the lab host's folder. `/begin` starts a measurement, and `/end` returns its `Reading`. The
 * first one starts with the process. With `?profile` in this module's URL, a reading contains a CPU profile.
 * `/memory` returns a `Memory`.
 */
import { openSync, readdirSync, readFileSync, readSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import inspector from 'node:inspector';
import { Session } from 'node:inspector/promises';
import { isMainThread } from 'node:worker_threads';
import { processTimes, TICKS_PER_SECOND } from '../../e2e/lab/processes.js';
import type { Millis } from '../../lib/clock.js';
import { memoryInParts } from './memory.js';

export interface Reading {
  processor: Millis;
  /** Of the programs that the process has run, such as nft. */
  children: Millis;
  /** The most that was resident. */
  memoryBytes: number;
  /** By the whole host. */
  sentBytes: number;
  /** The longest delay of a tick, and at least `turnProcessor`. It includes waiting for a core. */
  turn: Millis;
  /** The most processor time of the main thread between two ticks. */
  turnProcessor: Millis;
  /** Whether it covers the start of the process, whose longest turn is the loading of its code. */
  isFirst: boolean;
  profile?: object;
}

const SOCKET = '/run/lab/probe.sock';
/** A tick that wakes the process costs much more than one between its other work. */
const TICK = { busy: 5, idle: 50 };
/** The part of the time that a busy process works, at least. */
const BUSY = 0.2;
const MEMORY_EVERY: Millis = 250;
/** Each sample wakes a thread, which a manager with a quarter of a core feels. */
const SAMPLE_MICROSECONDS = 5000;

/** The first number in this file is the thread's processor time in nanoseconds (proc(5)). */
const schedstat = openSync('/proc/thread-self/schedstat', 'r');
const line = Buffer.alloc(64);
const threadTime = (): Millis => parseInt(line.toString('latin1', 0, readSync(schedstat, line, 0, 64, 0)), 10) / 1e6;

function totals(): Pick<Reading, 'processor' | 'children' | 'sentBytes'> {
  const { user, system } = process.cpuUsage();
  // Most programs are started by shells that stay, and count for this process only when those end.
  const all = readdirSync('/proc').flatMap((name) => (/^\d+$/.test(name) && processTimes(`/proc/${name}`)) || []);
  const ticks = all
    .filter(({ parent }) => parent === process.pid)
    .reduce((sum, { own, children }) => sum + own + children, processTimes('/proc/self')?.children ?? 0);
  const sentBytes = Number(readFileSync('/sys/class/net/eth0/statistics/tx_bytes', 'utf8'));
  return { processor: (user + system) / 1000, children: (1000 * ticks) / TICKS_PER_SECOND, sentBytes };
}

class Measurement {
  readonly #before = totals();
  readonly #most = { turn: 0, turnProcessor: 0, memoryBytes: 0 };
  readonly #isFirst: boolean;
  #last = { at: performance.now(), worked: threadTime(), pause: TICK.idle };

  constructor(isFirst: boolean) {
    this.#isFirst = isFirst;
  }

  /** Returns the pause until the next tick. */
  tick(): Millis {
    const [at, worked] = [performance.now(), threadTime()];
    const [passed, work] = [at - this.#last.at, worked - this.#last.worked];
    this.#most.turn = Math.max(this.#most.turn, passed - this.#last.pause, work);
    this.#most.turnProcessor = Math.max(this.#most.turnProcessor, work);
    this.#last = { at, worked, pause: work > BUSY * passed ? TICK.busy : TICK.idle };
    return this.#last.pause;
  }
  weigh(): void {
    this.#most.memoryBytes = Math.max(this.#most.memoryBytes, process.memoryUsage.rss());
  }
  read(): Reading {
    this.tick();
    this.weigh();
    const now = totals();
    const since = (key: keyof typeof now): number => now[key] - this.#before[key];
    const sums = { processor: since('processor'), children: since('children'), sentBytes: since('sentBytes') };
    return { ...this.#most, ...sums, isFirst: this.#isFirst };
  }
}

async function startProfiler(): Promise<Session> {
  const session = new Session();
  session.connect();
  await session.post('Profiler.enable');
  await session.post('Profiler.setSamplingInterval', { interval: SAMPLE_MICROSECONDS });
  // V8 walks the whole heap when the first profile starts, which could cost an election. So this one never ends.
  (inspector.console as Console).profile('lasting');
  await session.post('Profiler.start');
  return session;
}

if (isMainThread) {
  delete process.env['NODE_OPTIONS']; // it is not meant for the programs that this one runs
  const profiler = new URL(import.meta.url).searchParams.has('profile') ? await startProfiler() : undefined;
  let measurement = new Measurement(true);
  const begin = async (): Promise<null> => {
    await profiler?.post('Profiler.start');
    measurement = new Measurement(false);
    return null;
  };
  const end = async (): Promise<Reading> => ({ ...measurement.read(), ...(await profiler?.post('Profiler.stop')) });
  const tick = (): void => void setTimeout(tick, measurement.tick()).unref();
  tick();
  setInterval(() => measurement.weigh(), MEMORY_EVERY).unref();
  rmSync(SOCKET, { force: true });
  createServer((request, response) => {
    if (request.url === '/memory') return void response.end(JSON.stringify(memoryInParts()));
    void (request.url === '/begin' ? begin() : end()).then((answer) => response.end(JSON.stringify(answer)));
  })
    .listen(SOCKET)
    .unref();
}
