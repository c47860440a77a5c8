import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import test from 'node:test';
import { parseHostTimes, procCpuMeter } from './cpu-meter.js';

const STAT = `cpu  6 6 6 60 6 6 6 600 0 0
cpu0 1 1 1 10 1 1 1 100 0 0
cpu1 2 2 2 20 2 2 2 200 0 0
cpu2 3 3 3 30 3 3 3 300 0 0
intr 12345 0 0
`;

test('CPU meter: only the cores count on which the process may run', () => {
  const parse = (allowed: string) => parseHostTimes(STAT, `Cpus_allowed:\tff\nCpus_allowed_list:\t${allowed}\n`);
  assert.deepEqual(parse('1'), { cores: 1, busy: 100, idle: 220 });
  assert.deepEqual(parse('0,2-7'), { cores: 2, busy: 200, idle: 440 });
  assert.deepEqual(parse('16-18'), { cores: 3, busy: 300, idle: 660 });
});

test("CPU meter: a child's time counts while it runs, and after its exit", async () => {
  const program = `while (process.cpuUsage().user < 300_000); console.log(); process.stdin.resume()`;
  const measureChildren = (): number => {
    const { user, system } = process.cpuUsage();
    return procCpuMeter.readOwnTime() - (user + system) / 1000;
  };
  const before = measureChildren();
  const child = spawn(process.execPath, ['-e', program]);
  await once(child.stdout, 'data');
  const whileRunning = measureChildren() - before;
  child.stdin.end();
  await once(child, 'close');
  assert.ok(whileRunning >= 280, `${whileRunning} ms`);
  assert.ok(measureChildren() - before >= 280);
});
