import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../../../lib/clock.js';
import { BLUE_GREEN, canaryWorld, imageOf, pass, promote, rest } from '../../../testing/canary.js';
import { NetworkProjection } from './projection.js';

test('networks: a write of the service alone changes who serves, for all nodes and for the tasks’ own', async () => {
  const w = await canaryWorld(0, BLUE_GREEN);
  await w.addNetwork('net');
  const version = (image: string) => ({
    mode: { replicated: { replicas: 2 } },
    task_template: { container_spec: { image }, networks: [{ target: 'net' }] },
  });
  await w.setService('web', version('v1'));
  await pass(w, MINUTE);
  const projection = new NetworkProjection(w.store.view);
  w.store.watch((commit) => projection.applyCommit(commit));
  const serving = (): string[] =>
    [...projection.findLog('net')!.records()]
      .flatMap((record) => (record.kind === 'endpoints' ? [record.value, record.own] : []))
      .filter((endpoint) => endpoint.serving)
      .map(({ task_id }) => imageOf(w.store.view.tasks.get(task_id)!));
  await w.setService('web', version('v2'));
  await rest(w);
  assert.deepEqual(serving(), ['v1', 'v1', 'v1', 'v1']);
  await promote(w);
  assert.deepEqual(serving(), ['v2', 'v2', 'v2', 'v2']);
  await w.rollBack('web');
  assert.deepEqual(serving(), ['v1', 'v1', 'v1', 'v1']);
});
