/** Deploys through a real manager in this process, as code in the daemon does: no command, no control socket. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { must } from '../../lib/assert.js';
import { SystemClock } from '../../lib/clock.js';
import { collectItems } from '../../lib/listing.js';
import { SeededRandom } from '../../lib/random.js';
import { FEATURE_LEVEL } from '../../lib/version.js';
import { startCluster, until, type TestHost } from '../../manager/testing/managers.js';
import type { ManagerMessage } from '../../proto/gen/swarm/v1/ManagerMessage.js';
import { Dispatcher } from '../../proto/load.js';
import { makeNodeDescription } from '../../proto/objects.js';
import { connect } from '../../proto/rpc/client.js';
import { convertProject } from '../../stackfiles/convert/convert.js';
import { loadFiles } from '../../stackfiles/testing/files.js';
import type { DeployContext, DeployProgress } from '../context.js';
import { deploy } from './deploy.js';
import { predictPlanImpact } from './impact.js';
import { planDeploy } from './make-plan.js';
import { waitForServices } from '../wait.js';

const PASSWORD = 'correct horse';
const SHOP = `
services:
  web:
    image: nginx
    networks: [host]
    secrets: [password]
    deploy: {replicas: 2, placement: {preferences: [{spread: node.id}]}}
  idle: {image: nginx, deploy: {replicas: 0}}
networks: {host: {external: true}}
secrets: {password: {file: password.txt}}
`;

/** Plays an agent on which every task runs at once. */
function runTasks(t: TestContext, { addr, identity }: TestHost): void {
  const dispatcher = connect(Dispatcher, { addr, identity });
  const session = dispatcher.Session();
  session.on('error', () => undefined); // the stream ends with the manager
  session.on('data', ({ assignments }: ManagerMessage) => {
    if (!assignments) return;
    const { sequence, update_tasks: tasks } = assignments;
    const updates = tasks.map(({ id }) => ({ task_id: id, status: { state: 'running' as const } }));
    session.write({ status_report: { sequence, updates } });
  });
  session.write({ hello: { description: makeNodeDescription({ hostname: 'a', feature_level: FEATURE_LEVEL }) } });
  let cancel = (): void => undefined;
  const beat = (): void => {
    session.write({ heartbeat: {} });
    cancel = new SystemClock().after(500, beat);
  };
  beat();
  t.after(() => {
    cancel();
    dispatcher.close();
  });
}

test('a stack is deployed, followed until it runs, and pruned, with its progress as data', async (t) => {
  const host = must((await startCluster(t, ['a']))[0], 'a host');
  await until('it leads', () => host.manager.raftStatus.leader);
  const cluster = host.manager.api;
  const contextOf = (signal = new AbortController().signal): DeployContext => ({
    cluster,
    call: { caller: { kind: 'local' }, signal },
    clock: new SystemClock(),
    random: new SeededRandom(1),
  });
  const context = contextOf();
  const deployed = async (text: string) => {
    const { project } = loadFiles({ 'a.yml': text }, { toDeploy: true, readData: () => Buffer.from(PASSWORD) });
    const request = { stack: 'shop', wanted: convertProject(project, 'shop'), credentials: () => Promise.resolve('') };
    const progress: DeployProgress[] = [];
    const report = (each: DeployProgress): void => void progress.push(each);
    const planned = await planDeploy(context, { ...request, prune: true, resolveImage: 'changed' }, report);
    const { revision } = await deploy(context, planned, {}, report);
    const stored = await collectItems((await cluster.listServices({ filters: {} }, context.call)).services);
    const steps = progress.flatMap((each) => (each.type === 'step' ? [`${each.step.action} ${each.step.name}`] : []));
    return { revision, serviceIds: stored.map(({ service }) => service.id), progress, steps };
  };

  const { serviceIds, progress, steps } = await deployed(SHOP);
  assert.deepEqual(steps, ['create shop_default', 'create shop_password', 'create shop_web', 'create shop_idle']);
  const [images, checked] = progress;
  assert.ok(images?.type === 'images-unresolved' && checked?.type === 'checked');
  assert.equal(images.images[0]?.image, 'nginx:latest');
  assert.match(checked.warnings.join(), /^shop_web: the placement preference "spread=node\.id" changes nothing/);
  const json = JSON.stringify(progress);
  assert.deepEqual(JSON.parse(json), progress);
  assert.ok(!json.includes(PASSWORD) && !json.includes([...Buffer.from(PASSWORD)].join()));

  // Without an agent nothing runs, so only the caller can end this wait.
  const caller = new AbortController();
  const left = await waitForServices(contextOf(caller.signal), { serviceIds }, () => caller.abort());
  assert.deepEqual([left.interrupted, left.verdicts.map(({ phase }) => phase)], [true, ['waiting', 'converged']]);

  runTasks(t, host);
  const { interrupted, verdicts } = await waitForServices(context, { serviceIds });
  assert.deepEqual(
    [interrupted, verdicts.map(({ phase, running }) => `${phase} ${running}`)],
    [false, ['converged 2', 'converged 0']],
  );

  const again = await deployed(SHOP.replace(/ {2}idle: .*\n/, ''));
  assert.deepEqual(again.steps, ['unchanged shop_password', 'remove shop_idle', 'unchanged shop_web']);
  const stored = await collectItems((await cluster.listServices({ filters: {} }, context.call)).services);
  assert.deepEqual(
    stored.map(({ service }) => service.spec.name),
    ['shop_web'],
  );
});

test('a plan asks the nodes about images while its preview runs, so that a silent node delays it only once', async (t) => {
  const host = must((await startCluster(t, ['a']))[0], 'a host');
  await until('it leads', () => host.manager.raftStatus.leader);
  const { api } = host.manager;
  const events: string[] = [];
  const cluster: typeof api = {
    ...api,
    preview: (...args) => api.preview(...args).finally(() => events.push('previewed')),
    findImageVolumes: (...args) => (events.push('images'), api.findImageVolumes(...args)),
  };
  const call = { caller: { kind: 'local' }, signal: new AbortController().signal } as const;
  const context = { cluster, call, clock: new SystemClock(), random: new SeededRandom(1) };
  const { project } = loadFiles({ 'a.yml': 'services: {web: {image: nginx}}' }, { toDeploy: true });
  const request = { stack: 'shop', wanted: convertProject(project, 'shop'), credentials: () => Promise.resolve('') };
  await predictPlanImpact(
    context,
    await planDeploy(context, { ...request, prune: false, resolveImage: 'never' }, () => undefined),
  );
  assert.deepEqual(events, ['images', 'previewed']);
});
