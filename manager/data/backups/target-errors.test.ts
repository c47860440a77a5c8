import assert from 'node:assert/strict';
import test from 'node:test';
import type { ErrorCode } from '../../../lib/errors.js';
import { resticErrors } from '../../../lib/errors/restic.js';
import { silentLog } from '../../../lib/log.js';
import { assertEvery } from '../../../lib/testing/every.js';
import { makeBackupRetention } from '../../../proto/blank.js';
import { makeBackupTarget } from '../../../proto/objects.js';
import { twoStacks } from '../../testing/roles.js';
import { hasOwnWords, withoutRawErrors } from './target-errors.js';

test("target errors: each of restic's errors that names an address has words without it", () => {
  const rows = Object.entries(resticErrors).filter(([, { message }]) => message.includes('{address}'));
  assertEvery(rows, ([code]) => hasOwnWords(code as ErrorCode));
});

test('target errors: what restic says in a call that succeeds goes to the timeline once, and into no result', async () => {
  const { store, clock } = await twoStacks();
  const noted: unknown[] = [];
  store.watch(({ notes = [] }) => noted.push(...notes.map(({ facts }) => facts?.['raw_error'])));
  const respond = (_: string, name: string) =>
    Promise.resolve(name === 'backup-check' ? { damage: 'Get hideout/1' } : { warnings: ['Delete hideout/2'] });
  const call = withoutRawErrors({ store, clock, log: silentLog }, respond);
  const { spec: target } = makeBackupTarget({ spec: { name: 'vault' } });
  const repository = { target, clusterId: 'c', volumeId: 'data' };
  const options = { signal: new AbortController().signal };
  const results = [
    await call('h1', 'backup-check', { repository }, options),
    await call('h1', 'backup-check', { repository }, options),
    await call('h1', 'backup-confirm', { repository, snapshot: 'a', keep: makeBackupRetention({}) }, options),
  ];
  assert.match(JSON.stringify(results), /has found errors.*has found errors.*were not removed/);
  assert.doesNotMatch(JSON.stringify(results), /hideout/);
  assert.deepEqual(noted, ['Get hideout/1', 'Delete hideout/2']);
});
