import assert from 'node:assert/strict';
import test from 'node:test';
import { SystemClock } from '../../../lib/clock.js';
import { makeNode } from '../../../proto/objects.js';
import type { WebUiCallContext } from '../context.js';
import { MirrorState } from '../mirror.js';
import { fetchNodeUsage } from './node-usage.js';

test('nodes.use: the last measured minute counts, a hole is no 0, and namesakes are told apart', async () => {
  const state = new MirrorState();
  const nodes = { old: 'h1', again: 'h1', twin1: 'h2', twin2: 'h2', silent: 'h3' };
  for (const [id, name] of Object.entries(nodes))
    state.nodes.set(id, makeNode({ id, spec: { name }, status: { state: id === 'old' ? 'down' : 'ready' } }));
  const cpu = (name: string, means: number[]) => ({
    name,
    lines: [{ measure: 'cpu', means, limits: means.map((mean) => (Number.isNaN(mean) ? NaN : 2)) }],
  });
  const series = [cpu('h1', [1, 0.5, NaN]), cpu('twin1', [0, NaN, NaN]), cpu('twin2', [NaN, NaN, 2])];
  const cluster = { getUsage: () => Promise.resolve({ series }) };
  assert.deepEqual(
    await fetchNodeUsage({ cluster, clock: new SystemClock(), mirror: { state } } as unknown as WebUiCallContext),
    [
      { id: 'again', cpu: { used: 0.5, total: 2 } },
      { id: 'twin1', cpu: { used: 0, total: 2 } },
      { id: 'twin2', cpu: { used: 2, total: 2 } },
      { id: 'silent' },
    ],
  );
});
