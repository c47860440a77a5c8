import assert from 'node:assert/strict';
import test from 'node:test';
import { nextTurn, SimClock } from '../../lib/clock.js';
import { MemoryGate } from '../memory-gate.js';
import { chooseMemoryWait, computeResticMemory } from './memory.js';

const MIB = 2 ** 20;

function computeMebibytes(total: number, available: number, isHeld: boolean): number[] {
  const memory = computeResticMemory({ totalBytes: total * MIB, availableBytes: available * MIB }, { isHeld });
  return [memory.limitBytes / MIB, memory.heapBytes / MIB];
}

test("restic's limit follows the size of the host, for every target", () => {
  assert.deepEqual(computeMebibytes(960, 400, false), [720, 200]);
  assert.deepEqual(computeMebibytes(960, 400, true), [480, 200]);
  assert.deepEqual(computeMebibytes(16_000, 12_000, false), [2048, 1536]);
});

test("busy tasks shrink restic's heap, but not its limit", () => {
  assert.deepEqual(computeMebibytes(16_000, 50, false), [2048, 128]);
});

test('on a small host, a build does not prolong the stop of tasks for a backup', async () => {
  const [clock, { signal }] = [new SimClock(), new AbortController()];
  const gate = new MemoryGate(clock, () => 0);
  await gate.enter({ signal });
  const started: boolean[] = [];
  for (const atRest of [false, true]) {
    const maxWait = chooseMemoryWait({ source: { kind: 'files', volume: 'data', atRest } });
    void gate.enter({ maxWait, signal }).then(() => started.push(atRest));
  }
  await clock.advance(1);
  await nextTurn();
  assert.deepEqual(started, [true]);
});
