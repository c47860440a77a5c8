import assert from 'node:assert/strict';
import test from 'node:test';
import { makeVolume } from '../../proto/objects.js';
import { renderVolumePretty } from './volume-records.js';

test('volume inspect shows the standby, its lag and each failover', () => {
  const volume = makeVolume({
    in_use: true,
    policy: { standby: true },
    standby: { node_id: 'n2', waits_for: 'it is slow', lag_bytes: 2 ** 21, failovers: 1 },
    history: [{ promotion: 'failover', state: 'succeeded' }],
  });
  const text = renderVolumePretty(volume, new Map([['n2', 'host-2']]), 0).replace(/\s+/g, ' ');
  assert.match(
    text,
    /Standby: Node: host-2 State: not in sync: it is slow Lag: 2 ?MiB of WAL Failovers: 1 .*failover succeeded/,
  );
});
