import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { must } from '../../lib/assert.js';
import { isAlive, processStat, thisProcess, waitsBelow } from './processes.js';
import { start as startCommand } from './run.js';

/** Formats /proc/pid/stat as in proc(5): pid, (name), state, and the other fields from the fourth on. */
function statLine({ state, threads, start }: { state: string; threads: number; start: number }): string {
  const fields = Array<number>(49).fill(0);
  fields[20 - 4] = threads;
  fields[22 - 4] = start;
  return `7 (a (b) Z c) ${state} ${fields.join(' ')}\n`;
}

test('a process has ended when its last thread has ended, not when its first one is a zombie', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'swarm-proc-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const read = (state: string, threads: number) => {
    writeFileSync(join(folder, 'stat'), statLine({ state, threads, start: 4242 }));
    return processStat(folder);
  };
  assert.deepEqual(read('S', 7), { start: 4242, ended: false });
  assert.deepEqual(read('Z', 2), { start: 4242, ended: false });
  assert.deepEqual(read('Z', 1), { start: 4242, ended: true });
  assert.equal(processStat(join(folder, 'gone')), undefined);
});

test('a process differs from a later one with the same pid', () => {
  const self = thisProcess();
  assert.equal(isAlive(self), true);
  assert.equal(isAlive({ ...self, start: self.start + 1 }), false);
  assert.equal(isAlive({ ...self, boot: 'another' }), false);
});

test('the command that waits is named, not the shell that has started it', async (t) => {
  const shell = startCommand(['sh', '-c', 'true && cat -u && true']);
  t.after(() => shell.stdin?.end());
  shell.stdin?.write('x');
  await once(must(shell.stdout, 'its output'), 'data');
  assert.match(waitsBelow(shell.pid ?? 0).join('\n'), /^in \S+: cat -u$/);
});
