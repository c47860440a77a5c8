// Tier: promises
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { SimClock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { SeededRandom } from '../../../lib/random.js';
import { DeployWorld, shop } from '../../../manager/testing/deploys.js';
import type { ClusterApi } from '../../../model/cluster-api.js';
import { setVariables } from '../../../manager/services/requests/variables.js';
import { apiOf, pageOn } from '../testing/twins.js';
import { uploadOf } from '../testing/uploads.js';
import { readUploadIsolated } from './reader.js';

const KEY = Buffer.from([0, 255, 13, 10]);
const FILE = `services: {web: {image: "app:$TAG", pull_policy: never, network_mode: host, secrets: [key]}}\nsecrets: {key: {file: key}}`;
const DEPLOYMENT = {
  upload: uploadOf({ 'my shop.yml': FILE, key: KEY }, { variables: 'TAG=2' }),
  prune: true,
  rollbackOnFailure: true,
};

test('deploy: a plan that is out of date is refused, and the new one is carried out although its tab closes', async (t) => {
  const world = await DeployWorld.start();
  const api = apiOf(world);
  const cluster: ClusterApi = {
    ...api,
    // The first change of the deploy.
    async createSecret(request, call) {
      tab.socket.close();
      await once(tab.socket, 'close');
      return api.createSecret(request, call);
    },
  };
  const tab = await pageOn(t, world, cluster)();
  const old = await tab.ask('deploy.plan', DEPLOYMENT);
  assert.equal(old.command, "env TAG=2 swarm stack deploy -c 'my shop.yml' --prune --rollback-on-failure shop");
  assert.match((await tab.ask('deploy.plan', { ...DEPLOYMENT, skipBackup: true })).command, / --no-backup shop$/);
  await world.deploy([shop('shop_old', 'old:1')]);
  await assert.rejects(tab.call('deploy.run', { ...DEPLOYMENT, basis: old.basis }).all(), {
    code: 'PAGE_PLAN_CHANGED',
  });
  assert.equal(world.store.view.secrets.size, 0);

  const { basis, changes } = await tab.ask('deploy.plan', DEPLOYMENT);
  assert.deepEqual(
    changes.map(({ verb, name }) => `${verb} ${name}`),
    ['create shop_key', 'remove shop_old', 'create shop_web'],
  );
  await assert.rejects(tab.call('deploy.run', { ...DEPLOYMENT, basis }).all(), { code: 'CLOSED' });
  while (world.revisions.length < 2) await setImmediate();
  await world.finish();
  const { author, state, rollback_on_failure } = world.revisions.at(-1)!;
  assert.deepEqual([author, state, rollback_on_failure], ['ana', 'succeeded', true]);
  assert.deepEqual(world.images, ['app:2']);
  assert.deepEqual(Buffer.from(world.store.view.secrets.byName('shop_key')!.spec.data), KEY);
});

test('deploy: the role view, and files beyond the limit, are refused', async (t) => {
  const openTab = pageOn(t, await DeployWorld.start());
  const viewer = await openTab('view');
  for (const name of ['deploy.check', 'deploy.plan', 'deploy.run'])
    await assert.rejects(viewer.callAny(name, {}).all(), { code: 'PAGE_ROLE_REFUSED' });
  const large = uploadOf({ 'compose.yml': Buffer.alloc(limits.page_upload_bytes_max + 1) });
  await assert.rejects((await openTab()).ask('deploy.check', large), { code: 'PAGE_REQUEST_INVALID' });
});

test('deploy: a reader that needs too much time or memory ends, and the server does not', async () => {
  const { signal } = new AbortController();
  const clock = new SimClock();
  // Another limit needs a new process, which cannot answer before the clock advances.
  const reading = readUploadIsolated(DEPLOYMENT.upload, clock, signal, { ms: limits.page_reading_ms, mib: 200 });
  const late = assert.rejects(reading, /takes more than \d+ seconds/);
  await clock.advance(limits.page_reading_ms);
  await late;

  // With less, Node.js 24 crashes before it starts.
  await assert.rejects(
    readUploadIsolated(DEPLOYMENT.upload, clock, signal, { ms: 1, mib: 8 }),
    /takes more than 8 MiB of memory/,
  );
});

test('deploy: uploads that follow each other share a reader, and one after a cancelled upload gets a new one', async () => {
  const clock = new SimClock();
  const read = (signal = new AbortController().signal) => readUploadIsolated(DEPLOYMENT.upload, clock, signal);
  const findLastChild = (): string | undefined =>
    readFileSync(`/proc/self/task/${process.pid}/children`, 'utf8').trim().split(' ').at(-1);
  const first = await read();
  const reader = findLastChild();
  assert.deepEqual(await read(), first);
  assert.equal(findLastChild(), reader);

  const cancel = new AbortController();
  const cancelled = read(cancel.signal);
  queueMicrotask(() => cancel.abort(new Error('cancelled')));
  await assert.rejects(cancelled, /cancelled/);
  assert.deepEqual(await read(), first);
  assert.notEqual(findLastChild(), reader);
});

test("deploy: the form's variables are compared with the stored ones, and the server's own are not", async (t) => {
  const world = await DeployWorld.start();
  await setVariables(
    { store: world.store, random: new SeededRandom(1) },
    {
      stack: 'shop',
      set: [{ name: 'TAG', value: '1', generate: false, visibility: 'plain', derived_from: [] }],
      remove: [],
      imported_file: '',
      dry_run: false,
    },
  );
  process.env['TAG'] = 'of-the-server';
  t.after(() => delete process.env['TAG']);
  const tab = await pageOn(t, world)();
  const planWith = (variables: string) =>
    tab.ask('deploy.plan', { ...DEPLOYMENT, upload: { ...DEPLOYMENT.upload, variables } }).then(JSON.stringify, String);
  const plan = await planWith('');
  assert.match(plan, /"create"/);
  assert.doesNotMatch(plan, /of-the-server|the shell/);
  assert.match(await planWith('TAG=2'), /TAG is a stored variable of this stack, so remove its line/);
});
