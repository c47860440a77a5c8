import assert from 'node:assert/strict';
import test from 'node:test';
import { buildTestHealth } from '../../manager/testing/health.js';
import { VolumeCluster } from '../../manager/testing/volume-cluster.js';
import { renderStatus } from './status.js';

test('status: a note is a sentence, but a name at its start keeps its case', async () => {
  const notes = ['shop_web: all replicas depend on one host', 'the tunnel is down: no answer'];
  const text = renderStatus({ ...buildTestHealth(await VolumeCluster.start()), leader_id: '', notes }, true);
  assert.match(text, /^shop_web: all replicas depend on one host\.\nThe tunnel is down: no answer\.$/m);
});
