import assert from 'node:assert/strict';
import test from 'node:test';
import { VolumeApi } from '../volumes/requests.js';
import { BackupWorld, NEVER } from './testing/backup-world.js';

const backup = { target: 'vault', method: 'live' } as const;

/** Two replicas have made backups of their own copies. Now they share the one on h1. */
async function afterSharing(): Promise<{ world: BackupWorld; use: (node: string) => Promise<unknown> }> {
  const world = await BackupWorld.open();
  const { cluster, nodes } = world;
  const deploy = (shared_by_tasks: boolean): Promise<void> =>
    cluster.putService('db', {
      mode: { replicated: { replicas: 2 } },
      volumes: [{ source: 'data', backup, shared_by_tasks }],
    });
  await deploy(false);
  for (const [at, node] of ['h1', 'h2'].entries()) {
    nodes.data.set(`${node}:data`, `uploads of ${node}`);
    await cluster.addTask('db', node, { slot: at + 1, running_since: 'the start' });
    await world.pass(10_000);
    assert.match(await world.backUp(`data@${node}`), /^succeeded/);
  }
  await deploy(true);
  await world.pass(10_000);
  nodes.more['volume-mark'] = ({ mark }) => ({ mark });
  const api = new VolumeApi({ ...cluster.options, callNode: nodes.call });
  return { world, use: (node) => world.answer(api.use({ ref: 'data', node }, NEVER)) };
}

async function restored(world: BackupWorld): Promise<string | undefined> {
  const copy = `${world.runsOn}:data`;
  world.nodes.data.set(copy, 'damaged');
  await world.restore({ replace: true });
  return world.nodes.data.get(copy);
}

test('backups of replicas: those of all former copies are listed under the name of the volume', async () => {
  const { world, use } = await afterSharing();
  await use('h2');
  const { repositories } = await world.answer(world.backups.list({ ref: 'data', target: '', cluster_id: '' }, NEVER));
  assert.deepEqual(repositories.map(({ volume_id, backups }) => `${volume_id} ${backups.length}`).sort(), [
    'data@h1 1',
    'data@h2 1',
  ]);
});

test('backups of replicas: a restore takes that of the chosen copy, also after second thoughts', async () => {
  for (const choices of [['h2'], ['h2', 'h1'], ['h2', 'h1', 'h2']]) {
    const { world, use } = await afterSharing();
    for (const node of choices) await use(node);
    assert.equal(await restored(world), `uploads of ${choices.at(-1)}`);
  }
});

test('backups of replicas: a later backup of the chosen copy takes over', async () => {
  const { world, use } = await afterSharing();
  await use('h2');
  world.nodes.data.set('h2:data', 'later uploads');
  await world.backUp();
  assert.equal(await restored(world), 'later uploads');
});
