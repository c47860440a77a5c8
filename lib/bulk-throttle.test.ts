import assert from 'node:assert/strict';
import { once } from 'node:events';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import { BulkThrottle, setBulkThrottle, throttleBulk, throttleBulkStream, type CpuMeter } from './bulk-throttle.js';
import { SECOND, SimClock, type Millis } from './clock.js';

/** What the other programs get of a core while the throttled process runs on it, by their weights. */
const OTHERS_WEIGHT = 1 / 11;

/** A host on which other programs want `demand` cores. They catch up on what they have missed. */
class SimulatedHost implements CpuMeter {
  readonly clock = new SimClock();
  readonly throttle: BulkThrottle;
  demand = 0;
  /** The CPU time for which the other programs wait. */
  backlog: Millis = 0;
  readonly #cores: number;
  #own: Millis = 0;
  #others: Millis = 0;

  constructor(cores: number) {
    this.#cores = cores;
    this.throttle = new BulkThrottle(this.clock, this);
  }

  readOwnTime(): Millis {
    return this.#own;
  }
  readHostTimes() {
    const busy = this.#own + this.#others;
    return { cores: this.#cores, busy, idle: this.#cores * this.clock.monotonic() - busy };
  }

  /**
   * Runs bulk work that could fill a core. Returns the cores that the process has used. `usualWork` are the cores that
   * it uses during pauses too. The work can pause only after each `step`.
   */
  async work(duration: Millis, usualWork = 0, step: Millis = 1): Promise<{ cores: number; steps: number }> {
    const before = this.#own;
    let steps = 0;
    for (let elapsed = 0; elapsed < duration; elapsed++) {
      const isPaused = steps % step === 0 && this.throttle.pauseIfDue() !== undefined;
      if (!isPaused) steps++;
      this.backlog += this.demand;
      const wanted = isPaused ? usualWork : 1;
      const others = Math.min(this.backlog, this.#cores - wanted * (1 - OTHERS_WEIGHT));
      this.backlog -= others;
      this.#others += others;
      this.#own += Math.min(wanted, this.#cores - others);
      await this.clock.advance(1);
    }
    return { cores: (this.#own - before) / duration, steps };
  }
}

test('bulk throttle: work never pauses on an idle host, or while other cores are idle', async () => {
  assert.equal((await new SimulatedHost(1).work(SECOND)).steps, SECOND);
  const host = new SimulatedHost(4);
  host.demand = 2;
  assert.equal((await host.work(SECOND)).steps, SECOND);
});

test('bulk throttle: an application that wakes up during the work catches up, and the work gets its time back', async () => {
  const host = new SimulatedHost(1);
  await host.work(SECOND);
  host.demand = 0.5;
  await host.work(3 * SECOND);
  assert.ok(host.backlog < 10, `${host.backlog} ms are waiting`);
  host.demand = 0;
  await host.work(SECOND);
  assert.ok((await host.work(SECOND)).cores > 0.99);
});

test('bulk throttle: on a saturated host, the work gets a quarter', async () => {
  for (const cores of [1, 2]) {
    const host = new SimulatedHost(cores);
    host.demand = 2 * cores;
    await host.work(SECOND);
    const used = (await host.work(SECOND)).cores;
    assert.ok(Math.abs(used - cores / 4) < 0.03, `${used} of ${cores} cores`);
  }
});

test('bulk throttle: the work gets no more than a quarter on a slow host, where each step is long', async () => {
  const host = new SimulatedHost(1);
  host.demand = 2;
  await host.work(SECOND, 0, 250);
  const used = (await host.work(4 * SECOND, 0, 250)).cores;
  assert.ok(Math.abs(used - 1 / 4) < 0.03, `${used} cores`);
});

test('bulk throttle: work goes on while the rest of the process uses more than the whole share', async () => {
  const host = new SimulatedHost(1);
  host.demand = 1;
  await host.work(2 * SECOND, 0.8);
  assert.ok((await host.work(SECOND, 0.8)).steps >= 40);
});

test('bulk throttle: iterables and streams stand still during a pause, and lose nothing', async (t) => {
  const clock = new SimClock();
  let own = 0;
  const meter = { readOwnTime: () => own, readHostTimes: () => ({ cores: 1, busy: 0, idle: 0 }) };
  setBulkThrottle(new BulkThrottle(clock, meter));
  t.after(() => setBulkThrottle(undefined));
  own = SECOND;
  const results: string[] = [];
  for (const throttle of [throttleBulk<string>, throttleBulkStream])
    void text(throttle(Readable.from(['a', 'b']))).then((result) => results.push(result));
  await clock.advance(50);
  assert.equal(results.length, 0);
  await clock.advance(SECOND);
  assert.deepEqual(results, ['ab', 'ab']);
});

test("bulk throttle: a stream passes on its source's error, and closes its source", async () => {
  const [failing, abandoned] = [new PassThrough(), new PassThrough()];
  const read = text(throttleBulkStream(failing));
  failing.destroy(new Error('broken'));
  await assert.rejects(read, /broken/);
  throttleBulkStream(abandoned).destroy();
  await once(abandoned, 'error');
  assert.ok(abandoned.destroyed);
});
