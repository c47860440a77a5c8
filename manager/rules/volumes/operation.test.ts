import assert from 'node:assert/strict';
import test from 'node:test';
import type { SwarmError } from '../../../lib/errors.js';
import { ACTIVITIES, getVolumeActivity, type DataActivity } from '../../../model/volume/activity.js';
import { DATA_REQUESTS, type DataRequest } from '../../../model/volume/arbiter.js';
import type { StackOperationInput } from '../../../proto/gen/swarm/v1/StackOperation.js';
import type { VolumeOperationInput } from '../../../proto/gen/swarm/v1/VolumeOperation.js';
import { makeVolume } from '../../../proto/objects.js';
import { makeStackBackup } from '../../../proto/stack-backup-objects.js';
import type { StoreView } from '../../store/kinds.js';
import { withPreemption } from './operation.js';

const OF_STACK = { kind: 'restore', stack: 'shop' } as const;
const RECORDS: Record<DataActivity, [VolumeOperationInput, StackOperationInput?]> = {
  backup: [{ kind: 'backup' }],
  test: [{ kind: 'test' }],
  'scheduled test': [{ kind: 'test', automatic: true }],
  move: [{ kind: 'move' }],
  switchover: [{ promotion: 'switchover' }],
  promotion: [{ promotion: 'failover' }],
  restore: [{ kind: 'restore' }],
  'automatic restore': [{ kind: 'restore', automatic: true }],
  adoption: [{ kind: 'restore', progress: { phase: 'adopting' } }],
  'stack backup': [{ ...OF_STACK, kind: 'backup' }, { kind: 'backup' }],
  'default backup': [
    { ...OF_STACK, kind: 'backup' },
    { kind: 'backup', automatic: true, set: { target: '(built-in)' } },
  ],
  'stack restore': [OF_STACK, { kind: 'restore', phase: 'copying' }],
  'stack adoption': [OF_STACK, { kind: 'restore', phase: 'replacing' }],
  'stack start': [OF_STACK, { kind: 'restore', phase: 'starting' }],
  'stack test': [OF_STACK, { kind: 'test', phase: 'copying' }],
};

/** Returns what the request does to a held volume with this activity. */
function effectOf(request: DataRequest, activity: DataActivity): string {
  const [operation, whole = null] = RECORDS[activity];
  const phase = activity === 'promotion' ? 'promoting' : 'in_sync';
  const volume = makeVolume({ name: 'db', operation, hold: {}, standby: { phase } });
  const view = { stackBackups: new Map([['shop', makeStackBackup({ operation: whole })]]) } as unknown as StoreView;
  assert.equal(getVolumeActivity(volume, view), activity);
  try {
    const after = withPreemption({ view, now: 0 }, volume, request);
    return after === volume ? 'nothing' : after.hold ? 'held' : after.history[0]!.state;
  } catch (error) {
    return (error as SwarmError).code;
  }
}
const ALL = ACTIVITIES.map(([name]) => name);
const IRREVERSIBLE: DataActivity[] = ['promotion', 'adoption', 'stack adoption'];

test('arbiter: in every pair, a refusal advises a cancel only if that works, and only a recovery ends what cannot be undone', () => {
  for (const request of DATA_REQUESTS)
    for (const activity of ALL) {
      const possible =
        request === 'recovery of the managers'
          ? ['cancelled']
          : IRREVERSIBLE.includes(activity)
            ? ['nothing', 'DATA_IN_TRANSITION']
            : ['nothing', 'cancelled', 'VOLUME_BUSY'];
      assert.ok(possible.includes(effectOf(request, activity)), `${request} during ${activity}`);
    }
});

test('arbiter: only the next one and the slot wait for a default backup', () => {
  assert.deepEqual(
    DATA_REQUESTS.filter((request) => effectOf(request, 'default backup') === 'VOLUME_BUSY'),
    ['default backup', 'advance of the slot'],
  );
});

test('arbiter: no operation begins beside another one', () => {
  const beginning: DataRequest[] = [
    'backup',
    'test',
    'move',
    'restore',
    'forced failover',
    'drain',
    'automatic restore',
    'scheduled backup',
    'urgent backup',
    'scheduled test',
  ];
  for (const request of beginning)
    assert.deepEqual(
      ALL.filter((activity) => effectOf(request, activity) === 'nothing'),
      [],
      request,
    );
});
