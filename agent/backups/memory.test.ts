import assert from 'node:assert/strict';
import test from 'node:test';
import { computeResticMemory } from './memory.js';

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
