import assert from 'node:assert/strict';
import test from 'node:test';
import { describeDowntimes } from '../../../model/disruption/format.js';
import type { ServiceDowntime, ServiceDowntimeInput } from '../../../proto/gen/swarm/v1/ServiceDowntime.js';
import { getCodec } from '../../../proto/messages.js';
import { selectFurtherDowntimes } from './upgrade-backup.js';

const down = (service: string, action: string, route: string, hold = 0): ServiceDowntime =>
  getCodec<ServiceDowntimeInput, ServiceDowntime>('ServiceDowntime').canonical({
    ...{ service, action, remedy: 'freeze' },
    sites: route === '' ? [] : [{ service: 'app', route, hold }],
  });

test('the backup before an upgrade names only the outages that the update does not, and gives no advice', () => {
  const describe = (ofBackup: ServiceDowntime[], ...ofUpdate: ServiceDowntime[]): string =>
    describeDowntimes(selectFurtherDowntimes(ofBackup, ofUpdate)).join('\n');
  const backup = [down('app', 'backup', 'a.test'), down('db', 'backup', 'a.test')];
  assert.equal(describe(backup, down('app', 'update', 'a.test')), '');
  assert.equal(describe([down('app', 'backup', '')], down('app', 'update', '')), '');
  for (const update of [down('app', 'update', 'a.test', 60e9), down('app', 'update', 'b.test')])
    assert.match(describe(backup, update), /^Downtime: each of app, db is down during a backup\n.* a\.test fail/);
  assert.match(describe([down('db', 'backup', '')], down('app', 'update', '')), /^Downtime: db is down/);
});
