/**
 * Keeps bulk work, such as copying a volume, hashing a layer or searching logs, from starving the host's other
 * programs. swarmd has ten times their CPU weight, for the sake of heartbeats. No scheduling class can exempt bulk work
 * from that weight: TLS and JavaScript run on the thread that sends the heartbeats, and the nice value of a child counts
 * only inside swarmd's cgroup. So bulk work pauses whenever the process has used more than its share of the CPUs.
 *
 * A child process is throttled through its input or output. Work that prolongs a stop or a freeze of tasks must not be
 * throttled.
 */
import { pipeline, Transform, type Readable } from 'node:stream';
import { sleep, type Clock, type Millis } from './clock.js';
import { SLICE_MS } from './slices.js';

/** The part of the host's CPUs that bulk work gets even if other programs want all of them. */
const GUARANTEED_FRACTION = 0.25;
/** The most cores that are left idle for other programs to grow into. */
const HEADROOM_CORES_MAX = 0.3;
/** The kernel reports the host's CPU time in steps of 10 ms, so a shorter interval would mostly measure noise. */
const SAMPLE_INTERVAL: Millis = 200;
/** The CPU time that work may use before its first pause. */
const BURST: Millis = 20;
/**
 * All CPU time of the process is charged to bulk work. So that it makes progress on a busy leader too, a pause is no
 * longer than the step before it can have needed. This is the range of that limit. On a slow host, one step takes
 * hundreds of milliseconds.
 */
const PAUSE_LIMIT = { min: 100, max: 3_000 };

/** Totals since the boot, over the cores on which this process may run. */
export interface HostCpuTimes {
  cores: number;
  busy: Millis;
  idle: Millis;
}

export interface CpuMeter {
  /** Returns the CPU time of this process and its children. */
  readOwnTime(): Millis;
  readHostTimes(): HostCpuTimes;
}

interface CpuSample extends HostCpuTimes {
  at: Millis;
  own: Millis;
}

/**
 * Returns how many cores this process may use: what the others have left, minus some headroom. A starved program uses
 * less than it wants, so the headroom equals the others' use, which lets that double with each sample. On an idle host
 * the headroom is zero.
 */
function computeShare(previous: CpuSample, current: CpuSample): number {
  const measureRate = (key: 'own' | 'busy' | 'idle'): number =>
    (current[key] - previous[key]) / (current.at - previous.at);
  const usedByOthers = Math.max(0, measureRate('busy') - measureRate('own'));
  const headroom = Math.min(usedByOthers, HEADROOM_CORES_MAX);
  return Math.max(measureRate('own') + measureRate('idle') - headroom, GUARANTEED_FRACTION * current.cores);
}

/** A token bucket of CPU time, which all bulk work of a process shares. */
export class BulkThrottle {
  readonly #clock: Clock;
  readonly #meter: CpuMeter;
  #sample: CpuSample;
  /** In cores. */
  #share: number;
  /** The CPU time that may still be used, as of `at`, when the process had used `own`. Negative after an overdraft. */
  #bucket: { balance: Millis; at: Millis; own: Millis };
  /** When the work has last gone on after a charge. */
  #resumedAt: Millis;
  #sliceEnd: Millis = 0;
  #pause: Promise<void> | undefined;
  /** The sum of all pauses so far. */
  pausedTime: Millis = 0;

  constructor(clock: Clock, meter: CpuMeter) {
    this.#clock = clock;
    this.#meter = meter;
    const [at, own] = [clock.monotonic(), meter.readOwnTime()];
    this.#sample = { ...meter.readHostTimes(), at, own };
    this.#share = this.#sample.cores;
    this.#bucket = { balance: BURST, at, own };
    this.#resumedAt = at;
  }

  /** Call it between the steps of bulk work. Returns the pause to wait for, if one is due. */
  pauseIfDue(): Promise<void> | undefined {
    const now = this.#clock.monotonic();
    if (this.#pause || now < this.#sliceEnd) return this.#pause;
    const duration = this.#chargeBucket(now);
    this.pausedTime += duration;
    this.#resumedAt = now + duration;
    this.#sliceEnd = this.#resumedAt + SLICE_MS;
    if (duration > 0) this.#pause = sleep(this.#clock, duration).then(() => (this.#pause = undefined));
    return this.#pause;
  }

  /** Returns how long the bucket needs to make up for its overdraft. */
  #chargeBucket(now: Millis): Millis {
    const own = this.#meter.readOwnTime();
    if (now - this.#sample.at >= SAMPLE_INTERVAL) {
      const sample = { ...this.#meter.readHostTimes(), at: now, own };
      this.#share = computeShare(this.#sample, sample);
      this.#sample = sample;
    }
    const earned = (now - this.#bucket.at) * this.#share;
    const used = own - this.#bucket.own;
    const pauseForStep = (now - this.#resumedAt) * (1 / this.#share - 1);
    const pauseMax = Math.min(Math.max(pauseForStep, PAUSE_LIMIT.min), PAUSE_LIMIT.max);
    const balance = Math.min(Math.max(this.#bucket.balance + earned - used, -pauseMax * this.#share), BURST);
    this.#bucket = { balance, at: now, own };
    return Math.max(0, -balance / this.#share);
  }
}

/** Like the priority for which it makes up, the throttle belongs to the process. Only swarmd has one. */
let processThrottle: BulkThrottle | undefined;

export function setBulkThrottle(throttle: BulkThrottle | undefined): void {
  processThrottle = throttle;
}

/** Call it between the steps of bulk work. Returns the pause to wait for, if one is due. */
export const pauseBulkWork = (): Promise<void> | undefined => processThrottle?.pauseIfDue();

/** Returns the result of bulk work, and its duration without the pauses. */
export async function timeBulkWork<Result>(clock: Clock, work: () => Promise<Result>): Promise<[Result, Millis]> {
  const readTime = (): Millis => clock.monotonic() - (processThrottle?.pausedTime ?? 0);
  const startedAt = readTime();
  return [await work(), Math.max(0, readTime() - startedAt)];
}

/** Yields the items with pauses between them. That throttles both their producer and their consumer. */
export async function* throttleBulk<Item>(items: AsyncIterable<Item>): AsyncGenerator<Item> {
  for await (const item of items) {
    yield item;
    await pauseBulkWork();
  }
}

/** Like `throttleBulk`. An error or an early close of either stream destroys the other. */
export function throttleBulkStream(source: Readable): Readable {
  const throttled = new Transform({
    transform(chunk: Buffer, _, done) {
      const pause = pauseBulkWork();
      if (pause) void pause.then(() => done(null, chunk));
      else done(null, chunk);
    },
  });
  return pipeline(source, throttled, () => undefined);
}
