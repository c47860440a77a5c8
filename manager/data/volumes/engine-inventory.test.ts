import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { raceWithAbort } from '../../../lib/timeout.js';
import { makeNode } from '../../../proto/objects.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { StoreView } from '../../store/types.js';
import { EngineInventory } from './engine-inventory.js';

test('a node that hangs or fails is left out of the answer', async () => {
  const clock = new SimClock();
  const nodes = ['hangs', 'fails', 'h3'].map((id) =>
    makeNode({ id, description: { hostname: id }, status: { state: 'ready' } }),
  );
  const project = { name: 'photos', node: '', folder: '', containers: [], volumes: [] };
  const callNode: CallNode = async (node, _name, _request, { signal }) => {
    if (node === 'fails') throw swarmError('NODE_AWAY', { node, why: 'it is down' });
    if (node === 'hangs') await raceWithAbort(new Promise(() => undefined), signal);
    return { projects: [project], existing: [] };
  };
  const view = { nodes: { values: () => nodes } } as unknown as StoreView;
  const findings = new EngineInventory({ store: { view }, callNode, clock });
  const answer = findings.findComposeProjects({ volumes: [], is_quick: true }, new AbortController().signal);
  await clock.advance(limits.findings_quick_ms);
  assert.deepEqual((await answer).projects, [{ ...project, node: 'h3' }]);
});
