// Tier: promises
/** Docker's clients and `swarm` on the same services, with the real managers' code. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { liveSwarm } from '../cli/testing/live-swarm.js';
import { sleep, SystemClock } from '../lib/clock.js';
import { DERIVED_LABELS_LABEL, STACK_IMAGE_LABEL, STACK_LABEL } from '../model/labels.js';
import type { ServiceSpec } from '../proto/types.js';
import { ask, stage } from './testing/api.js';

type Labels = Record<string, string>;
interface SpecJson {
  Labels: Labels;
  TaskTemplate: { ContainerSpec: { Image: string } };
}
interface Answer {
  message?: string;
  Warnings?: string[] | null;
}

const createFile = (web: object, data: object = {}): string =>
  JSON.stringify({
    services: { web: { image: 'web:1', restart: 'always', volumes: ['data:/data', '/cache'], ...web } },
    volumes: { data },
  });

const pickSettings = ({ volumes, quorum, backup_opt_out }: ServiceSpec) => ({ volumes, quorum, backup_opt_out });

async function startSwarm(t: TestContext) {
  const swarm = await liveSwarm(t);
  const { socket } = await stage(t, { cluster: swarm.api });
  async function send<Json = Answer>(line: string, body?: object): Promise<Json> {
    const state = { isOver: false };
    const reply = ask(socket, line, body && { body: JSON.stringify(body) }).finally(() => (state.isOver = true));
    while (!state.isOver) await swarm.world.tick().then(() => sleep(new SystemClock(), 0));
    return JSON.parse((await reply).text) as Json;
  }
  /** Changes the stored specification, as `docker service update` does. */
  async function update(edit: (spec: SpecJson) => unknown): Promise<Answer> {
    const { Spec, Version } = await send<{ Spec: SpecJson; Version: { Index: number } }>('GET /services/shop_web');
    edit(Spec);
    return send(`POST /services/shop_web/update?version=${Version.Index}`, Spec);
  }
  /** Sends only Docker's fields, and only these labels of the file, as `docker stack deploy` does. */
  const deployByDocker = (labels: Labels = {}, image = 'web:1'): Promise<Answer> =>
    update((spec) => {
      for (const field of ['Volumes', 'Quorum', 'BackupOptOut']) Reflect.deleteProperty(spec, field);
      spec.Labels = { ...labels, [STACK_LABEL]: 'shop', [STACK_IMAGE_LABEL]: image };
      spec.TaskTemplate.ContainerSpec.Image = image;
    });
  async function deploy(file: string, flags = ''): Promise<string> {
    const { code, out, err } = await swarm.deploy(file, flags);
    assert.equal(code, 0, err);
    return out;
  }
  return { ...swarm, send, update, deploy, deployByDocker, web: () => swarm.world.named('shop_web') };
}

test("Docker's deploy of a file keeps the labels of its keys, and makes no new version", async (t) => {
  const { world, deploy, deployByDocker, web } = await startSwarm(t);
  const file = createFile({ 'x-cache-volumes': ['/cache'], 'x-alerts': { after: '5m' }, 'x-exec': false });
  await deploy(file);
  const before = web();
  await deployByDocker();
  assert.equal(web().spec.labels['swarm.cache-volumes'], '/cache');
  assert.deepEqual([web().spec, web().previous_spec], [before.spec, null]);
  assert.equal(world.store.view.serviceRevisions.byService(before.id).length, 1);
  assert.doesNotMatch(await deploy(file), /Updating/);
});

test("Docker's clients remove a label that a user wrote, and that of a key only by name", async (t) => {
  const { deploy, deployByDocker, update, web } = await startSwarm(t);
  const listLabels = (): string[] => Object.keys(web().spec.labels).filter((name) => name.startsWith('swarm.'));
  const keys = { 'x-cache-volumes': ['/cache'], 'x-exec': false, 'x-last-lines': false };
  await deploy(createFile({ ...keys, deploy: { labels: { 'swarm.alerts': 'off' } } }));
  await deployByDocker({ 'swarm.last-lines': 'off' });
  assert.deepEqual(listLabels().sort(), ['swarm.cache-volumes', 'swarm.exec', 'swarm.last-lines']);
  await update(({ Labels }) => delete Labels['swarm.exec']);
  await deployByDocker();
  assert.deepEqual(listLabels(), ['swarm.cache-volumes']);
});

test('a service without the record of its derived labels gets it only with a new version', async (t) => {
  const { deploy, run, web } = await startSwarm(t);
  await deploy(createFile({ 'x-exec': false }));
  await run(`swarm service update -d --no-resolve-image --label-rm ${DERIVED_LABELS_LABEL} shop_web`);
  assert.doesNotMatch(await deploy(createFile({ 'x-exec': false })), /Updating/);
  await deploy(createFile({ 'x-exec': false }, { 'x-on-loss': 'wait' }));
  assert.ok(!(DERIVED_LABELS_LABEL in web().spec.labels), 'a policy makes no new version');
  await deploy(createFile({ 'x-exec': false, environment: { A: '1' } }));
  assert.equal(web().spec.labels[DERIVED_LABELS_LABEL], 'swarm.exec');
});

test('a label stores what its key does, through each client, and its removal ends the setting', async (t) => {
  const { deploy, deployByDocker, run, web } = await startSwarm(t);
  await deploy(createFile({}));
  const unset = pickSettings(web().spec);
  const cases: [label: string, value: string, file: string][] = [
    ['swarm.volume.data.shared', 'true', createFile({}, { 'x-shared': true })],
    ['swarm.volume.shop_data.shared', 'false', createFile({}, { 'x-shared': false })],
    ['swarm.volume.data.on-loss', 'wait', createFile({}, { 'x-on-loss': 'wait' })],
    ['swarm.volume.data.backup', 'false', createFile({}, { 'x-backup': false })],
    ['swarm.quorum', 'false', createFile({ 'x-quorum': false })],
    ['swarm.quorum', 'etcd', createFile({ 'x-quorum': 'etcd' })],
  ];
  const updateBySwarm = (flags: string) => run(`swarm service update -d --no-resolve-image ${flags} shop_web`);
  for (const [label, value, file] of cases) {
    await deploy(file);
    const byKey = pickSettings(web().spec);
    assert.notDeepEqual(byKey, unset);
    await deploy(createFile({}));
    const steps = [
      [() => deployByDocker({ [label]: value }), () => deployByDocker()],
      [() => deploy(createFile({ deploy: { labels: { [label]: value } } })), () => deploy(createFile({}))],
      [() => updateBySwarm(`--label-add ${label}=${value}`), () => updateBySwarm(`--label-rm ${label}`)],
    ] as const;
    for (const [add, remove] of steps) {
      await add();
      assert.deepEqual(pickSettings(web().spec), byKey, label);
      await remove();
      assert.deepEqual(pickSettings(web().spec), unset, label);
    }
  }
});

test("Docker's client creates a service with the policy of a label", async (t) => {
  const { world, send } = await startSwarm(t);
  const ContainerSpec = { Image: 'web:1', Mounts: [{ Type: 'volume', Source: 'my.files', Target: '/files' }] };
  const Labels = { 'swarm.volume.my.files.shared': 'true' };
  await send('POST /services/create', { Name: 'web', Labels, TaskTemplate: { ContainerSpec } });
  const [policy] = world.named('web').spec.volumes;
  assert.deepEqual([policy?.source, policy?.shared_by_tasks], ['my.files', true]);
});

test('a label that would have no effect, or that contradicts a key or a flag, is refused', async (t) => {
  const swarm = await startSwarm(t);
  await swarm.deploy(createFile({}));
  const refuse = async (labels: Labels): Promise<string> => (await swarm.deployByDocker(labels)).message ?? '';
  assert.match(await refuse({ 'swarm.volume.date.shared': 'true' }), /where VOLUME is shop_data$/);
  assert.match(await refuse({ 'swarm.volume.data.share': 'true' }), /use one of .*swarm\.volume\.VOLUME\.shared/);
  assert.match(await refuse({ 'swarm.volume.data.shared': 'yes' }), /its value must be true or false$/);
  const labels = { 'swarm.volume.data.shared': 'true' };
  await assert.rejects(swarm.deploy(createFile({ deploy: { labels } }, { 'x-shared': false })), /sets "false"/);
  await swarm.deployByDocker(labels);
  const { err } = await swarm.run('swarm service update -d --shared-volume shop_data=false shop_web');
  assert.match(err, /sets "false"\. Change the label, or remove it/);
});

test('a rollback that keeps the policy of a volume keeps its label too', async (t) => {
  const { deploy, run, update, web } = await startSwarm(t);
  const withLabel = (value: string, A: string): string =>
    createFile({ environment: { A }, deploy: { labels: { 'swarm.volume.data.on-loss': value } } });
  await deploy(withLabel('empty', '1'));
  await deploy(withLabel('wait', '2'));
  assert.equal((await run('swarm stack rollback --yes shop')).code, 0);
  await update(() => undefined);
  assert.deepEqual([web().spec.task_template.container_spec.env, web().spec.volumes[0]?.on_loss], [['A=1'], 'wait']);
});

test("a question tells Docker's client the label that works, and the command of swarm that answers", async (t) => {
  const swarm = await startSwarm(t);
  const volumes = ['data:/var/lib/postgresql/data'];
  await swarm.deploy(createFile({ image: 'db:1', volumes }));
  await assert.rejects(swarm.deploy(createFile({ image: 'db:2', volumes })), /"x-converts-data: false"/);
  const { message = '' } = await swarm.deployByDocker({}, 'db:2');
  assert.doesNotMatch(message, /\bx-[a-z]/);
  assert.match(message, /"swarm stack deploy --accept upgrade-without-backup=\w+@\w+ -c FILE shop"/);
  const [, label = '', value = ''] =
    /the label (\S+)=(\S+) \(in deploy\.labels, or with --label-add\)/.exec(message) ?? [];
  assert.deepEqual(await swarm.deployByDocker({ [label]: value }, 'db:2'), { Warnings: null });
});

test("a harmless release by Docker's client prints nothing, and a warning comes once", async (t) => {
  const { deploy, deployByDocker, run, update } = await startSwarm(t);
  await run('swarm update --default-backups');
  await deploy(createFile({ healthcheck: { test: ['CMD', 'true'] } }));
  const UpdateConfig = { FailureAction: 'rollback', Monitor: 10e9 };
  const { Warnings } = await update((spec) => Object.assign(spec, { UpdateConfig }));
  assert.match(String(Warnings), /its health check takes 1m30s to fail/);
  assert.deepEqual(await deployByDocker({}, 'web:2'), { Warnings: null });
});
