// Tier: promises
import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { pathToFileURL } from 'node:url';
import { standbyMutations, type StandbyMutation } from '../mutations/standby.js';
import { simulateStandby } from './world.js';

const DIST = join(import.meta.dirname, '../..');
const SECONDS = 60;
const SEARCHED_SEEDS = 5000;
/** A mistake that only stops the commits would not show that the ledger works. */
const UNSAFE = /is lost|two primaries/;

test('standby model: no confirmed commit is lost, and the pair heals', () => {
  let failovers = 0;
  for (let seed = 1; seed <= 200; seed++) {
    const outcome = simulateStandby(seed, SECONDS);
    assert.equal(outcome.failure, undefined, `npm run sim -- --standby --seed ${seed} --trace`);
    failovers += outcome.failovers;
  }
  assert.ok(failovers > 400, 'the faults cause failovers, besides the last one of each seed');
});

test('standby model: a seed replays exactly', () => {
  const [first, second]: [string[], string[]] = [[], []];
  for (const lines of [first, second]) simulateStandby(1, SECONDS, (line) => lines.push(line));
  assert.notEqual(first.length, 0);
  assert.deepEqual(first, second);
});

async function planted({ file, find, replace }: StandbyMutation, dir: string): Promise<typeof simulateStandby> {
  for (const path of ['sim/standby', 'manager/data/standby'])
    cpSync(join(DIST, path), join(dir, path), { recursive: true });
  for (const path of ['lib', 'sim/dice.js', 'sim/event-queue.js']) symlinkSync(join(DIST, path), join(dir, path));
  writeFileSync(join(dir, 'package.json'), JSON.stringify({ type: 'module' }));
  const pieces = readFileSync(join(dir, file), 'utf8').split(find);
  assert.equal(pieces.length, 2, `${file} has "${find}" once`);
  writeFileSync(join(dir, file), pieces.join(replace));
  const url = pathToFileURL(join(dir, 'sim/standby/world.js')).href;
  return ((await import(url)) as { simulateStandby: typeof simulateStandby }).simulateStandby;
}

for (const mutation of standbyMutations) {
  test(`standby model: finds a cluster that ${mutation.title} (invariant ${mutation.invariant})`, async (t) => {
    const dir = mkdtempSync(join(tmpdir(), 'swarm-mutation-'));
    t.after(() => rmSync(dir, { recursive: true, force: true }));
    const simulate = await planted(mutation, dir);
    const seeds = Array.from({ length: SEARCHED_SEEDS }, (_, at) => mutation.seed + at);
    const found = seeds.find((seed) => UNSAFE.test(simulate(seed, SECONDS).failure ?? ''));
    assert.ok(found, `none of ${SEARCHED_SEEDS} seeds finds it`);
    assert.equal(simulateStandby(found, SECONDS).failure, undefined);
    t.diagnostic(`seed ${found}`);
  });
}
