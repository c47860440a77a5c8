import assert from 'node:assert/strict';
import test from 'node:test';
import { computeKeyFingerprint } from '../../../model/follow/remote.js';
import type { ClusterCall } from '../../../model/cluster-api.js';
import { makeVolume } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { ANA, createWebSpec, FollowWorld } from '../../testing/follows.js';
import { callAs, serviceOf, whole } from '../../testing/roles.js';
import { withFollowGuard } from './guard.js';

const MINUTE = 60_000;
const SOURCES = {
  files: ['compose.yaml'],
  variables: [],
  absent: [],
  repository: null,
  definition_id: '',
  is_from_web_ui: false,
};

function update({ api, world }: FollowWorld, change: (spec: ServiceSpec) => object): Promise<unknown> {
  const { id, version, spec } = world.named('shop_web');
  return api.updateService(whole('updateService', { ref: id, version: version.index, ...change(spec) }), ANA);
}

type Action = (follows: FollowWorld) => Promise<unknown>;
const deploy =
  (more: object): Action =>
  ({ api, world }) =>
    api.deployStack(world.request([createWebSpec('v1')], more), ANA);

const ACTIONS: readonly (readonly [name: string, cause: string | undefined, act: Action])[] = [
  ['a rollback of the stack', 'rollback', deploy({ restores: 1 })],
  ['a rollback of a service', 'rollback', (follows) => update(follows, () => ({ rollback: true }))],
  ['a deploy by hand', 'edit', deploy({ sources: SOURCES })],
  [
    'scaling',
    'edit',
    (follows) => update(follows, (spec) => ({ spec: { ...spec, mode: { replicated: { replicas: 3 } } } })),
  ],
  ['a new service', 'edit', ({ api }) => api.createService({ spec: serviceOf('shop', 'debug') }, ANA)],
  ['a stop', 'stop', ({ api }) => api.setStopped({ refs: ['shop_web'], stopped: true }, ANA)],
  [
    'the removal of the stack',
    'removal',
    ({ api }) => api.removeService(whole('removeService', { ref: 'shop_web' }), ANA),
  ],
  [
    'an edit in the web UI that changes no service',
    'edit',
    ({ api, world }) => {
      const files = {
        files: [{ path: 'compose.yaml', data: Buffer.from('# a comment') }],
        compose_files: ['compose.yaml'],
      };
      const request = { ...world.request([createWebSpec('v2')]), sources: { ...SOURCES, is_from_web_ui: true }, files };
      return api.deployStack(whole('deployStack', request), ANA);
    },
  ],
  ['a rollout of variables', undefined, deploy({})],
  [
    'a forced restart',
    undefined,
    (follows) =>
      update(follows, (spec) => ({ spec: { ...spec, task_template: { ...spec.task_template, force_update: 1 } } })),
  ],
];

for (const [name, cause, act] of ACTIONS)
  test(`${name} ${cause ? 'pauses the following, also in the middle of a build' : 'does not pause the following'}`, async () => {
    const follows = await FollowWorld.startDeployed();
    await follows.push('v2', 'deployed');
    await follows.push('v3', 'preparing');
    await act(follows);
    await follows.world.pass(5 * MINUTE);
    assert.deepEqual([follows.record.pause?.cause, follows.record.pause?.author], [cause, cause && 'ana']);
    assert.equal(follows.deployed.includes('v3'), cause === undefined);
    await follows.control('resume');
    await follows.awaitState('deployed');
    assert.equal(follows.deployed.at(-1), 'v3');
  });

test('a restore of a volume pauses the following, and a test of its backup does not', async () => {
  const follows = await FollowWorld.startDeployed();
  const { store, clock } = follows.world;
  for (const isTest of [true, false]) {
    const object = makeVolume({ id: `shop_${isTest}`, stacks: ['shop'] });
    const guarded = withFollowGuard(store, clock, { method: 'restoreVolume', request: { test: isTest }, call: ANA });
    await guarded.update(() => [{ action: 'create', kind: 'volume', object }]);
    assert.equal(follows.record.pause?.cause, isTest ? undefined : 'restore');
  }
});

test('a resume deploys the same commit again only after a change by hand', async () => {
  const follows = await FollowWorld.startDeployed();
  await follows.push('v2', 'deployed');
  await follows.control('pause');
  await assert.rejects(follows.control('check'), { code: 'FOLLOW_PAUSED' });
  await follows.control('resume');
  await follows.awaitState('deployed');
  assert.equal(follows.builds.length, 2);
  await deploy({ restores: 1 })(follows);
  await follows.world.finish();
  assert.equal(follows.world.revisions.at(-1)?.commit?.subject, 'v1');
  await follows.control('resume');
  await follows.awaitState('deployed');
  assert.deepEqual(follows.world.serving, ['web:v2']);
});

test('a resume that undoes a change by hand is the consent for that, and for one commit', async () => {
  const follows = await FollowWorld.startDeployed();
  await follows.control('pause');
  await follows.control('resume');
  await follows.push('v2', 'deployed');
  assert.deepEqual(follows.consents, []);
  await update(follows, () => ({ spec: createWebSpec('edited') }));
  await follows.control('resume');
  await follows.push('v3', 'deployed');
  assert.deepEqual(follows.consents, ['REPLACED_EDIT=shop']);
  await follows.push('v4', 'deployed');
  assert.deepEqual(follows.consents, []);
});

test('only who may deploy the stack gets the plan of a commit that waits for consent', async () => {
  const follows = await FollowWorld.startDeployed();
  await follows.push('loses-data', 'awaits_consent');
  const getsPlan = async (call: ClusterCall): Promise<boolean> =>
    JSON.stringify(await follows.api.listStackFollows({ stack: '' }, call)).includes('MODE: one -> two');
  const holder = { id: '', name: 'bo', role: 'deploy', stacks: ['blog'], shared: [] } as const;
  const calls: ClusterCall[] = [callAs('deploy'), { ...ANA, caller: { kind: 'user', holder } }, callAs('view')];
  assert.deepEqual(await Promise.all(calls.map(getsPlan)), [true, false, false]);
});

test('the client of a cancelled attempt can write nothing', async () => {
  const follows = await FollowWorld.startDeployed();
  await follows.push('v2', 'preparing');
  const followAttempt = { stack: 'shop', attemptId: follows.record.attempt?.id ?? '' };
  const holder = { id: '', name: 'git', role: 'admin', stacks: [], shared: [], followAttempt } as const;
  const call: ClusterCall = { ...ANA, caller: { kind: 'user', holder } };
  await follows.control('pause');
  await follows.control('resume');
  const request = follows.world.request([createWebSpec('v2')]);
  await assert.rejects(follows.api.deployStack(request, call), { code: 'FOLLOW_CANCELLED' });
});

test("a removed stack's settings go with its history", async () => {
  const follows = await FollowWorld.startDeployed();
  await follows.api.removeService(whole('removeService', { ref: 'shop_web' }), ANA);
  await follows.world.pass(MINUTE);
  assert.equal(follows.world.store.view.stackFollows.size, 1);
  await follows.api.purgeStack(whole('purgeStack', { stack: 'shop' }), ANA);
  await follows.world.until(() => follows.world.store.view.stackFollows.size === 0);
});

test('no answer has a credential, and a token goes to no other server', async () => {
  const follows = await FollowWorld.start();
  const answers = [await follows.follow({ registry_logins: { 'ghcr.io': 'a login' } })];
  answers.push(await follows.follow({ spec: { url: 'https://a.example/shop' }, token: 'a-token' }));
  answers.push(await follows.follow({ spec: { url: 'https://A.example/blog' } }));
  answers.push(
    await follows.control('pause'),
    ...(await follows.api.listStackFollows({ stack: '' }, callAs('view'))).follows,
  );
  assert.doesNotMatch(JSON.stringify(answers), /private key|a login|a-token/);
  assert.equal(follows.record.credentials?.token, 'a-token');
  await follows.follow({ spec: { url: 'https://b.example/shop' } });
  assert.equal(follows.record.credentials?.token, '');
});

test('a pinned host key is replaced only by its fingerprint', async () => {
  const follows = await FollowWorld.start();
  const { host_key: pinned } = await follows.follow();
  follows.hostKeys = ['ssh-ed25519 DDDD'];
  assert.equal((await follows.follow()).host_key, pinned);
  await assert.rejects(follows.follow({ host_key_fingerprint: 'SHA256:other' }), { code: 'GIT_HOST_KEY_DIFFERS' });
  const host_key_fingerprint = `${computeKeyFingerprint('ssh-ed25519 DDDD').replace('SHA256:', '')}=\n`;
  assert.equal((await follows.follow({ host_key_fingerprint })).host_key, 'ssh-ed25519 DDDD');
});

test('the role deploy cannot set off commits that have the role admin', async () => {
  const follows = await FollowWorld.start();
  await follows.follow({ spec: { role: 'admin' } });
  await follows.follow({ stack: 'bank' });
  const control = (stack: string, action: 'pause' | 'resume') =>
    follows.api.controlStackFollow({ stack, action, commit: '' }, callAs('deploy'));
  await control('shop', 'pause');
  await assert.rejects(control('shop', 'resume'), { code: 'ACCESS_REFUSED' });
  await assert.rejects(control('bank', 'pause'), { code: 'STACK_REFUSED' });
});
