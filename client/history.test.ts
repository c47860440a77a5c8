/** What the history of a stack means for its plans, with a real manager in this process. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { must } from '../lib/assert.js';
import { SystemClock } from '../lib/clock.js';
import { limits } from '../lib/limits.js';
import { collectItems } from '../lib/listing.js';
import { silentLog } from '../lib/log.js';
import { SeededRandom } from '../lib/random.js';
import { startCluster, until } from '../manager/testing/managers.js';
import { makeServiceSpec } from '../proto/objects.js';
import { convertProject } from '../stackfiles/convert/convert.js';
import { loadFiles } from '../stackfiles/testing/files.js';
import type { DeployContext } from './context.js';
import { deploy } from './stack/deploy.js';
import { fetchStackHistory } from './history.js';
import { planDeploy } from './stack/make-plan.js';
import { makeRollbackPlan } from './stack/make-rollback.js';
import { predictPlanImpact } from './stack/impact.js';

const credentials = (): Promise<string> => Promise.resolve('');
const quiet = (): void => undefined;

async function start(t: TestContext) {
  const host = must((await startCluster(t, ['a'], silentLog, 'unknown'))[0], 'a host');
  await until('it leads', () => host.manager.raftStatus.leader);
  const call = { caller: { kind: 'local' }, signal: new AbortController().signal } as const;
  const context: DeployContext = {
    cluster: host.manager.api,
    call,
    clock: new SystemClock(),
    random: new SeededRandom(1),
  };
  const deployed = async (text: string, secret = 0): Promise<void> => {
    const wanted = convertProject(
      loadFiles({ 'a.yml': text }, { toDeploy: true, readData: () => Buffer.from(`hush ${secret}`) }).project,
      'shop',
    );
    const request = { stack: 'shop', wanted, credentials, prune: true, resolveImage: 'never' } as const;
    await deploy(context, await planDeploy(context, request, quiet), {}, quiet);
  };
  return { context, deployed };
}

const WITH_SECRET = `
services: {web: {image: a, scale: 0, secrets: [key]}}
secrets: {key: {file: key.txt}}`;

test("a deploy's clean-up keeps a secret exactly as long as a kept revision has it", async (t) => {
  const { context, deployed } = await start(t);
  const secrets = async () => collectItems((await context.cluster.listSecrets({ filters: {} }, context.call)).secrets);
  await deployed(WITH_SECRET.replace('web', 'old'), 1);
  const { id } = must((await secrets())[0], 'the first version');
  const holders = async () =>
    (await context.cluster.getRevisionNeeds({}, context.call)).payloads.find((payload) => payload.id === id)?.revisions;
  assert.deepEqual(await holders(), [
    { kind: 'stack', name: 'shop', numbers: [1] },
    { kind: 'service', name: 'shop_old', numbers: [1] },
  ]);
  const isKept = async (): Promise<boolean> => (await secrets()).some((secret) => secret.id === id);
  const last = limits.revisions_kept + 1;
  for (let version = 2; version <= last; version++) {
    assert.ok(await isKept(), `before deploy ${version}`);
    await deployed(WITH_SECRET, version);
    // If all were superseded, the first revision would stay as the last good one.
    await until('it has succeeded', async () => {
      const { revisions } = await fetchStackHistory(context, 'shop');
      return revisions.at(-1)?.state === 'succeeded';
    });
  }
  await until('the first revision is gone', async () => (await holders()) === undefined);
  await deployed(WITH_SECRET, last);
  assert.deepEqual([await isKept(), (await secrets()).length], [false, limits.revisions_kept]);
});

const jobStack = () =>
  convertProject(
    loadFiles({ 'a.yml': 'services: {job: {image: a, network_mode: host, deploy: {mode: replicated-job}}}' }).project,
    'shop',
  );

test('a rollback to a found state is refused if its job had never run', async (t) => {
  const { context, deployed } = await start(t);
  await context.cluster.createService({ spec: makeServiceSpec(must(jobStack().services[0], 'a job')) }, context.call);
  await deployed('services: {web: {image: a}}');
  await assert.rejects(
    makeRollbackPlan(context, { stack: 'shop', to: 1, credentials }),
    /shop_job: no deploy has succeeded/,
  );
});

test('the forecast of a rollback has no task for a job', async (t) => {
  const { context } = await start(t);
  const request = { stack: 'shop', wanted: jobStack(), credentials, prune: false, resolveImage: 'never' } as const;
  const planned = await planDeploy(context, request, quiet);
  const created = async (more: { restores?: number }) =>
    (await predictPlanImpact(context, { ...planned, plan: { ...planned.plan, ...more } })).services.get('shop_job')
      ?.created;
  assert.deepEqual([await created({}), await created({ restores: 1 })], [1, 0]);
});
