import assert from 'node:assert/strict';
import test, { before } from 'node:test';
import { DAY, HOUR, MINUTE } from '../../../lib/clock.js';
import { BACKUP_EXCLUDE_LABEL, BACKUP_INCLUDE_LABEL, STACK_LABEL } from '../../../model/labels.js';
import { formatFolderRecordName } from '../../../model/volume/host-folder.js';
import { getCodec } from '../../../proto/messages.js';
import { makeNode } from '../../../proto/objects.js';
import type { StackDefinition } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { restoreNodes } from '../../data/backups/node-restore.js';
import { HostPathSurveyor } from '../../data/host-paths/surveyor.js';
import { checkRemovalConsent } from '../../rules/volumes/node-removal.js';
import { buildTestHealth } from '../../testing/health.js';
import { mounting } from '../../testing/host-path-cluster.js';
import type { SpecOverrides } from '../../testing/volume-cluster.js';
import { DefaultWorld } from './testing/default-world.js';
import { prepareVirtualTime } from './testing/set-world.js';

before(() => prepareVirtualTime());

const DATA = '/srv/shop/data';
const TO_VAULT = { stack_backup: { target: 'vault' } };

const listRunning = ({ cluster }: DefaultWorld, service = 'shop_a') =>
  cluster.tasks(service).filter(({ status }) => status.state === 'running');
const toKey = (world: DefaultWorld, path: string, service?: string): string =>
  `${listRunning(world, service)[0]?.node_id}:${formatFolderRecordName(path)}`;
const read = (world: DefaultWorld, path = DATA, service?: string) => world.nodes.data.get(toKey(world, path, service));

async function write(world: DefaultWorld, text: string, path = DATA): Promise<void> {
  world.nodes.data.set(toKey(world, path), text);
  await world.write(text);
}

/** The stack is deployed in /srv/shop. Its service mounts the path, which only h1 has, and a volume. */
async function deploy(mount: string, overrides: SpecOverrides): Promise<DefaultWorld> {
  const path = mount.replace(/:\w+$/, '');
  const world = await DefaultWorld.open({});
  const callNode = (node: string, _: string, { paths }: { paths: string[] }) =>
    Promise.resolve({
      found: paths.map((each) => ({
        content: world.nodes.data.has(`${node}:${formatFolderRecordName(each)}`) ? 'files' : 'missing',
        shared: false,
      })),
    });
  new HostPathSurveyor({ ...world.cluster.options, callNode: callNode as CallNode }).start();
  world.nodes.data.set(`h1:${formatFolderRecordName(path)}`, '');
  await world.deploy({ a: '' }, mounting([mount, 'shop_a'], overrides));
  await world.pass(MINUTE);
  const definition = { id: 'shop.1', stack: 'shop', files: { folder: '/srv/shop' } };
  const object = getCodec<object, StackDefinition>('StackDefinition').canonical(definition);
  await world.cluster.change({ action: 'create', kind: 'stack_definition', object });
  return world;
}

async function open(path: string, overrides: SpecOverrides = {}): Promise<DefaultWorld> {
  const world = await deploy(path, overrides);
  await write(world, 'first', path);
  await world.pass(3 * MINUTE);
  return world;
}

async function restore({ sets }: DefaultWorld, ...request: Parameters<typeof sets.beginRestore>): Promise<string> {
  await sets.beginRestore(...request);
  return sets.result(request[0]?.copy_name);
}

test('a default set freezes a folder of the project with the volumes, and a restore keeps the later data', async () => {
  const world = await open(DATA);
  assert.equal(world.cluster.tasks('shop_a').length, 1);
  assert.deepEqual(
    world.nodes.requests('freeze-copy').map(({ volumes }) => volumes.map(({ name, folder }) => folder ?? name).sort()),
    [[DATA, 'shop_a']],
  );
  assert.deepEqual([world.problems(), buildTestHealth(world.cluster).risks], [[], []]);
  await write(world, 'later');
  assert.match(await restore(world), /^succeeded.*\/srv\/shop\/data\.old/);
  assert.deepEqual([read(world), world.sets.serving()], ['first', ['app:1 first']]);
  assert.equal(world.nodes.data.get(`${listRunning(world)[0]!.node_id}:${DATA}.old`), 'later');
});

test('after the loss of its host, a folder comes back on the node that gets the volume', async () => {
  for (const overrides of [{}, TO_VAULT]) {
    const world = await open(DATA, overrides);
    await world.sets.backUp();
    const lost = listRunning(world)[0]!.node_id;
    await world.cluster.setDown(lost);
    await world.pass(5 * MINUTE);
    assert.match(await restore(world), /^succeeded/);
    const [task] = listRunning(world).filter(({ node_id }) => node_id !== lost);
    const names = [formatFolderRecordName(DATA), 'shop_a'];
    assert.deepEqual(
      names.map((name) => world.nodes.data.get(`${task?.node_id}:${name}`)),
      ['first', 'first'],
    );
  }
});

test('status does not call a folder the only copy in the step after its restore', async () => {
  const world = await open(DATA);
  await world.cluster.setDown('h1');
  await world.pass(5 * MINUTE);
  assert.match(
    buildTestHealth(world.cluster).troubles[0]!.advice,
    /restore 1 volume and 1 folder with "swarm node restore h1".*, then use "swarm node rm h1"$/,
  );
});

test('a host that returns with a folder that was restored elsewhere is reported, until that is renamed', async () => {
  const world = await open(DATA);
  const listTitles = () =>
    buildTestHealth(world.cluster)
      .troubles.map(({ title }) => title)
      .filter((title) => title.includes(DATA));
  await world.cluster.setDown('h1');
  await world.pass(5 * MINUTE);
  await restoreNodes(world.cluster.options, { refs: ['h1'], dry_run: false, replace: true });
  await world.pass(MINUTE);
  assert.deepEqual(listTitles(), []);
  await world.cluster.setNode('h1', 'ready');
  await world.pass(MINUTE);
  assert.deepEqual(listTitles(), [`folder ${DATA} is split`]);
  world.nodes.data.delete(`h1:${formatFolderRecordName(DATA)}`);
  await world.pass(6 * MINUTE);
  assert.deepEqual(listTitles(), []);
});

test('the removal of a lost node names the restore of its folder', async () => {
  const { cluster } = await open(DATA);
  const request = { ref: 'h1', force: true, accept_data_risk: false };
  const remove = () => checkRemovalConsent(cluster.view, cluster.view.nodes.get('h1')!, request);
  assert.throws(remove, { message: /even if it is empty$/ });
  await cluster.setDown('h1');
  assert.throws(remove, { message: /To bring back its last backup, first use "swarm node restore h1"$/ });
});

test('after the removal of its host, a task that may create its folder waits for the restore', async () => {
  const world = await deploy(`${DATA}:create`, {});
  const { cluster } = world;
  await world.deploy({ a: '' }, mounting([`${DATA}:create`]));
  await write(world, 'first');
  await world.pass(3 * MINUTE);
  await cluster.setDown('h1');
  await cluster.change({ action: 'remove', kind: 'node', object: cluster.view.nodes.get('h1')! });
  await world.pass(5 * MINUTE);
  assert.deepEqual(
    listRunning(world)
      .filter(({ node_id }) => node_id !== 'h1')
      .map(({ node_id }) => node_id),
    [],
  );
  assert.match(JSON.stringify(buildTestHealth(cluster).troubles), /swarm node restore/);
  assert.match(await restore(world), /^succeeded/);
  const [task] = listRunning(world).filter(({ node_id }) => node_id !== 'h1');
  assert.equal(world.nodes.data.get(`${task?.node_id}:${formatFolderRecordName(DATA)}`), 'first');
});

test("a copy writes to its own data in place of the project's folder", async () => {
  const world = await open(DATA, TO_VAULT);
  await world.sets.backUp();
  await write(world, 'later');
  assert.match(await restore(world, { copy_name: 'try' }), /^succeeded/);
  const [{ node_id, spec }] = listRunning(world, 'try_a') as [ReturnType<typeof listRunning>[number]];
  const { type, source, read_only } = spec.container_spec.mounts.find(({ target }) => target === '/0')!;
  assert.deepEqual([type, read_only, world.nodes.data.get(`${node_id}:${source}`)], ['volume', false, 'first']);
  assert.equal(read(world), 'later');
});

test("a copy has the set's read-only files too, since a new host would lack them", async () => {
  const world = await deploy(`${DATA}:ro`, TO_VAULT);
  await world.write('first');
  await world.sets.backUp();
  const { warnings } = await world.sets.beginRestore({ copy_name: 'try' });
  assert.match(await world.sets.result('try'), /^succeeded/);
  const { type, read_only } = listRunning(world, 'try_a')[0]!.spec.container_spec.mounts[0]!;
  assert.deepEqual([type, read_only, warnings], ['volume', true, []]);
});

test('a restore asks about a folder only if its node has something there', async () => {
  const world = await open(DATA, TO_VAULT);
  await world.sets.backUp();
  const findAction = async (content: 'files' | 'missing') => {
    world.nodes.more['host-paths'] = ({ paths }: { paths: string[] }) => ({
      found: paths.map(() => ({ content, shared: false, real_path: '' })),
    });
    const { steps } = await world.sets.beginRestore({ dry_run: true });
    return steps.find(({ name }) => name === DATA)?.action;
  };
  assert.deepEqual([await findAction('files'), await findAction('missing')], ['replace', 'create']);
});

test('written data outside the project makes sets partial, which is a risk with a cure, and no alarm', async () => {
  const world = await open('/srv/media');
  await world.pass(HOUR);
  assert.deepEqual(world.problems(), []);
  assert.match(buildTestHealth(world.cluster).risks.join('\n'), /^[^\n]*\/srv\/media.*x-backup-include[^\n]*$/);
  await assert.rejects(world.sets.beginRestore(), /\/srv\/media.*--allow-partial/s);
  assert.match(await restore(world, { allow_partial: true }), /not restored \/srv\/media/);
});

test('a folder of the project is no risk before its first set', async () => {
  const world = await deploy(DATA, TO_VAULT);
  assert.doesNotMatch(buildTestHealth(world.cluster).risks.join(), /srv/);
});

test('a temporary folder of the host makes no set partial', async () => {
  const world = await open('/tmp/thumbnails');
  assert.match(await restore(world), /^succeeded/);
});

test('data outside the project is in the sets if it is included, and is not missed if it is excluded', async () => {
  for (const [label, expected] of [
    [BACKUP_INCLUDE_LABEL, 'first'],
    [BACKUP_EXCLUDE_LABEL, 'later'],
  ] as const) {
    const world = await open('/srv/media', { labels: { [STACK_LABEL]: 'shop', [label]: '/0' } });
    assert.deepEqual(buildTestHealth(world.cluster).risks, []);
    await write(world, 'later', '/srv/media');
    assert.doesNotMatch(await restore(world), /^failed|not restored/);
    assert.equal(read(world, '/srv/media'), expected);
  }
});

test('a restore into another stack replaces only the named data, and leaves its services as they are', async () => {
  const world = await open(DATA, TO_VAULT);
  await world.sets.backUp();
  const settings = { image: 'app:next', labels: { [STACK_LABEL]: 'staging' } };
  await world.cluster.deployAll({ staging_a: mounting(['staging_files', 'staging_a'], settings) });
  await write(world, 'later');
  const listData = (): unknown[] =>
    ['staging_files', 'staging_a'].map((name) =>
      world.nodes.data.get(`${listRunning(world, 'staging_a')[0]?.node_id}:${name}`),
    );
  const findSpec = () => world.cluster.view.services.byName('staging_a')!.spec;
  const [spec, [original]] = [findSpec(), listRunning(world)];
  assert.match(await restore(world, { copy_name: 'staging', data_only: { volumes: [DATA] } }), /^succeeded/);
  assert.deepEqual(listData(), ['first', 'later']);
  assert.match(await restore(world, { copy_name: 'staging', data_only: { volumes: [] } }), /^succeeded/);
  assert.deepEqual([listData(), findSpec()], [['first', 'first'], spec]);
  assert.deepEqual(
    [read(world), world.sets.serving(), listRunning(world)[0]?.id],
    ['later', ['app:1 later'], original?.id],
  );
});

test('a folder whose record is removed becomes no volume', async () => {
  const world = await deploy(DATA, {});
  await write(world, 'first');
  const listRecords = () => [...world.cluster.view.volumes.byName(formatFolderRecordName(DATA))];
  assert.equal(listRecords().length, 1);
  await world.deploy({ a: '' }, mounting([DATA, 'shop_a'], { backup_opt_out: { stack: true } }));
  await world.pass(MINUTE);
  assert.deepEqual(listRecords(), []);
});

test("the backups of a removed stack's lost folder outlast the removal of their holder", async () => {
  const world = await deploy(DATA, {});
  const { cluster } = world;
  const subject = formatFolderRecordName(DATA);
  await write(world, 'first');
  await world.pass(3 * MINUTE);
  const holder = cluster.view.nodes.get(world.status(subject).holder_ids[0]!)!;
  await cluster.remove('shop_a');
  for (const id of [holder.id, 'h1'])
    await cluster.change({ action: 'remove', kind: 'node', object: cluster.view.nodes.get(id)! });
  await world.pass(8 * DAY);
  await cluster.change({ action: 'create', kind: 'node', object: makeNode({ ...holder, version: {} }) });
  await world.pass(8 * DAY);
  assert.deepEqual(world.copies(subject), { [holder.id]: ['first'] });
});
