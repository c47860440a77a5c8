import assert from 'node:assert/strict';
import test from 'node:test';
import { millisToNanos, SimClock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { makeCluster } from '../../../proto/objects.js';
import { GrantRemover } from '../../services/cleanup/grant-remover.js';
import { bytesOf, storeWith } from '../../testing/store.js';
import { GrantApi } from './grants.js';
import { ClusterSignInStore } from './stored-sign-ins.js';

const REFUSED = { code: 'SIGN_IN_REFUSED' };

async function setUp() {
  const clock = new SimClock();
  const store = await storeWith(clock, [{ action: 'create', kind: 'cluster', object: makeCluster({ id: 'c' }) }]);
  const options = { store, clock, random: new SeededRandom(1), barrier: () => Promise.resolve() };
  const grants = new GrantApi(options);
  const invite = async (name: string, lifetime = 0): Promise<string> =>
    (await grants.addLink({ name, role: 'view', stacks: [], shared: [], lifetime: millisToNanos(lifetime) })).token;
  return { ...options, options, grants, invite, signIns: new ClusterSignInStore(options) };
}

test('sign-ins: of two managers that redeem a link at once, one succeeds, and no token is stored or listed', async () => {
  const { options, store, signIns, grants, invite } = await setUp();
  const link = await invite('ana');
  await assert.rejects(signIns.find(link), REFUSED);
  const [first, second] = [signIns.redeem(link), new ClusterSignInStore(options).redeem(link)];
  await assert.rejects(second, REFUSED);
  const token = await first;
  assert.equal((await signIns.find(token)).name, 'ana');
  await assert.rejects(signIns.redeem(token), REFUSED);
  for (const secret of [link, token]) assert.ok(!bytesOf(store).includes(secret));
  assert.equal(grants.list()[0]?.hash, '');
});

test('sign-ins: links and sign-ins end on time without a leader, and a leader then deletes them', async () => {
  const { options, clock, store, signIns, invite } = await setUp();
  const [link, unused] = [await invite('ana', 3_600_000), await invite('bob')];
  await clock.advance(limits.page_link_ms - 1);
  const token = await signIns.redeem(link);
  let ends = 0;
  signIns.onEnd((await signIns.find(token)).id, () => ends++);
  await clock.advance(1);
  await assert.rejects(signIns.redeem(unused), REFUSED);
  await clock.advance(3_600_000 - 2);
  assert.equal(ends, 0);
  await clock.advance(1);
  assert.equal(ends, 1);
  await assert.rejects(signIns.find(token), REFUSED);

  await signIns.redeem(await invite('cleo'));
  const remover = new GrantRemover({ ...options, log: silentLog, onFatal: assert.ifError });
  remover.start();
  await clock.advance(limits.sign_in_ms - 1);
  assert.deepEqual([store.view.grants.size, ends], [1, 1]);
  await clock.advance(1);
  assert.equal(store.view.grants.size, 0);
  await remover.stop();
});

test('sign-ins: revoking a name ends all of its grants at once, and no other', async () => {
  const { signIns, grants, invite } = await setUp();
  const ended: string[] = [];
  for (const name of ['ana', 'ana', 'anatol']) {
    const { id } = await signIns.find(await signIns.redeem(await invite(name)));
    signIns.onEnd(id, () => ended.push(name));
  }
  const unused = await invite('ana');
  assert.equal((await grants.revoke({ ref: 'ana' })).length, 3);
  assert.deepEqual(ended, ['ana', 'ana']);
  await assert.rejects(signIns.redeem(unused), REFUSED);
  await assert.rejects(grants.revoke({ ref: '' }), { code: 'MISSING_FIELD' });
});

test('sign-ins: without a majority a known token works, and unknown ones share one barrier', async () => {
  const { options, signIns, invite } = await setUp();
  const [token, link] = [await signIns.redeem(await invite('ana')), await invite('bob')];
  let barriers = 0;
  const barrier = (): Promise<void> => (barriers++, Promise.reject(swarmError('NOT_A_MANAGER', {})));
  const alone = new ClusterSignInStore({ ...options, barrier });
  assert.equal((await alone.find(token)).name, 'ana');
  const asked = [alone.find('a'), alone.find('b'), alone.redeem(link)];
  await Promise.all(asked.map((each) => assert.rejects(each, { code: 'NOT_A_MANAGER' })));
  assert.equal(barriers, 1);
  await signIns.redeem(link);
});

test('sign-ins: names and lifetimes are checked', async () => {
  const { invite } = await setUp();
  for (const name of ['', 'a b', '<b>', 'a\n', 'a'.repeat(65)]) await assert.rejects(invite(name), /name/);
  for (const lifetime of [-1, 999, limits.sign_in_ms_max + 1])
    await assert.rejects(invite('ana', lifetime), /--expires/);
});
