import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { DeployWorld, shop } from '../../../manager/testing/deploys.js';
import { makeStackFollow } from '../../../proto/follow-objects.js';
import type { ActionByKind, WebUiAction } from '../../protocol/actions.js';
import { canRunAction } from '../../protocol/roles.js';
import { pageOn } from '../testing/twins.js';

const FORM: ActionByKind<'follow-stack'> = {
  ...{ kind: 'follow-stack', stack: ' shop ', url: 'https://git.test/shop.git', branch: '', folder: 'app/' },
  ...{
    composeFiles: 'a.yml, b.yml,',
    buildNode: '',
    webUrl: '',
    isAdmin: false,
    token: ' t0ken\n',
    hostFingerprint: 'left over',
  },
};

test('follow: the form stores a token that no answer has, and a change keeps it with the other settings', async (t) => {
  const world = await DeployWorld.start();
  await world.deploy([shop('shop_web', 'web:1')]);
  const openTab = pageOn(t, world);
  const tab = await openTab();
  const run = async (action: WebUiAction) => {
    const plan = await tab.ask('action.plan', action);
    return { ...plan, ...(await tab.ask('action.run', { action, basis: plan.basis })) };
  };
  const getStored = () => must(world.store.view.stackFollows.get('shop'), 'the record');

  const first = await run(FORM);
  const flags = '--branch main --folder app -c a.yml -c b.yml --token-file -';
  assert.equal(first.command, `swarm stack follow shop https://git.test/shop.git ${flags}`);
  assert.match(first.losses.join(), /the branch replaces what stack shop runs now/);
  const shown = await (await openTab('view')).ask('follows', { stack: 'shop' });
  assert.deepEqual([shown[0]?.state, shown[0]?.settings.composeFiles], ['checking', 'a.yml, b.yml']);
  assert.doesNotMatch(JSON.stringify([first, shown]), /t0ken/);

  const object = makeStackFollow({ ...getStored(), spec: { ...getStored().spec, profiles: ['prod'] } });
  await world.store.update(() => [{ action: 'update', kind: 'stack_follow', object }]);
  const changed = await run({ ...FORM, branch: 'release', token: '' });
  assert.match(changed.losses.join(), /follows folder app in branch main of https:.* now/);
  const stop = await tab.ask('action.plan', { kind: 'stop-stack', stack: 'shop' });
  assert.match(stop.downtimes.join(), /no commit of branch release is deployed/);
  const { spec, credentials } = getStored();
  assert.deepEqual([spec.branch, spec.profiles, credentials?.token], ['release', ['prod'], 't0ken']);

  const approval = { kind: 'control-follow', stack: 'shop', action: 'approve', commit: 'a'.repeat(40) } as const;
  await assert.rejects(run(approval), { code: 'FOLLOW_NO_QUESTION' });
  const question = { plan: 'environment.MODE: one -> two', downtimes: ['shop_web is down'] };
  const attempt = { state: 'awaits_consent' as const, commit: { id: approval.commit }, ...question };
  await world.store.update(() => [
    { action: 'update', kind: 'stack_follow', object: makeStackFollow({ ...getStored(), attempt }) },
  ]);
  const { output, downtimes } = await tab.ask('action.plan', { ...approval, commit: 'aaaaaaa' });
  assert.deepEqual({ plan: output, downtimes }, question);
  assert.deepEqual((await run({ kind: 'unfollow-stack', stack: 'shop' })).losses, ['this deletes the token']);
  assert.equal(world.store.view.stackFollows.size, 0);
});

test('follow: the role deploy controls the following of its own stack, and only an administrator starts one', () => {
  const mayRun = (action: WebUiAction): boolean => canRunAction({ role: 'deploy', stacks: ['shop'] }, action, () => '');
  const pause = { kind: 'control-follow', stack: 'shop', action: 'pause', commit: '' } as const;
  assert.deepEqual([pause, { ...pause, stack: 'blog' }, { ...FORM, stack: 'shop' }].map(mayRun), [true, false, false]);
});
