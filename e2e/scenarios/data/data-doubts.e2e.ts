// Tier: rest
/** What worried people do to a database at night. None of it may lose a confirmed write while all looks well. */
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { loadImage } from '../../images/load.js';
import { resticImage } from '../../images/restic.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { Ledger, type Changes } from '../ledger.js';

const BACKED_UP = { 'x-backup': { to: 'vault', method: 'live', keep: { last: 2 } } };
const TESTED = { 'x-backup': { ...BACKED_UP['x-backup'], test_schedule: '@yearly' } };

type Story = (db: Ledger, cluster: Cluster, t: TestContext) => Promise<void>;

const isDown = (cluster: Cluster, host: string): Promise<void> =>
  cluster.until(`${host} is down`, () => cluster.node(host).status.state === 'down');

async function boot(cluster: Cluster, host: string): Promise<void> {
  await cluster.lab.boot(host);
  await cluster.lab.startSwarmd(host);
  await cluster.until(`${host} is back`, () => cluster.node(host).status.state === 'ready');
}

/** `rm --stale` deletes without a question, so it must leave such a copy alone. */
async function isKept(db: Ledger, cluster: Cluster, host: string, others: string): Promise<void> {
  await cluster.trySwarm('volume', 'rm', '--stale');
  assert.deepEqual(await db.missingOn(host, others), []);
  assert.match((await cluster.trySwarm('volume', 'rm', `${host}:${db.name}`)).stderr, /may have data.*--force/);
}

const scaled: Story = async (db, cluster) => {
  await cluster.swarm('volume', 'backup', db.name);
  await cluster.lab.powerOff('h3');
  await isDown(cluster, 'h3');
  const before = db.confirmed;
  await cluster.swarm('service', 'scale', '--detach', '--accept', 'split-data', `${db.name}=2`);
  await db.writes();
  await cluster.swarm('service', 'scale', '--detach', `${db.name}=1`);
  // The command returns before the leader has stopped the second replica.
  const isWaiting = async (): Promise<boolean> => (await db.outcome()).includes('is on node h3, which is down');
  await until('the only replica waits for h3', isWaiting).finally(() => boot(cluster, 'h3'));

  await db.runsOn('h3');
  const missing = await db.missingOn('h3');
  assert.ok(missing.length > 0 && !missing.some((id) => before.includes(id)), 'only those of the second replica');
  const status = await db.status();
  assert.match(status, /is split \(.*?\) h[12]:scaled_db \(another replica has used it\)/);
  assert.match(await cluster.swarm('volume', 'backups'), /^scaled_db .* split$/m);
  assert.match((await cluster.trySwarm('check')).stdout, /scaled_db is split/);
  await db.follow(status, 'volume use');
  assert.equal(await db.status(), '');
  assert.equal((await cluster.swarm('volume', 'backups', '--format', '{{.Node}}', db.name)).trim(), 'h3');
};

const lookedInto: Story = async (db, cluster) => {
  const onH3 = (script: string) => cluster.lab.must('h3', ['sh', '-c', script]);
  await cluster.swarm('service', 'scale', `${db.name}=0`);
  await onH3(`cp -a ${db.folder} /var/lib/saved; docker container prune --force; docker volume rm ${db.name}
    docker run --rm -v ${db.name}:/d busybox ls /d`);
  await cluster.swarm('service', 'scale', '--detach', `${db.name}=1`);
  assert.match(await db.outcome(), /had data on node h3, but that is gone/);
  const status = await db.status();
  assert.match((await cluster.trySwarm('volume', 'backup', db.name)).stderr, /its data is missing on h3/);
  assert.match(await cluster.swarm('volume', 'ls'), /^h3 +looked_db .* true \(missing\)/m);
  assert.match((await cluster.trySwarm('volume', 'use', db.name, 'h3')).stderr, /is empty/);

  await onH3(`cp -a /var/lib/saved/. ${db.folder}`);
  await db.follow(status, 'volume use');
  await db.hasAllOn('h3');
  assert.equal(await db.status(), '');
  assert.equal(await onH3(`ls -A ${db.folder}`), 'log\n', 'the mark is not among the files');
};

const emptied: Story = async (db, cluster) => {
  await cluster.swarm('service', 'stop', db.name);
  await cluster.swarm('volume', 'backup', db.name);
  await cluster.lab.must('h3', ['rm', `${db.folder}/log`]);
  for (let run = 0; run < 3; run++) await cluster.trySwarm('volume', 'backup', db.name);
  assert.match(await db.status(), /swarm volume backup --accept emptied_db/);
  assert.doesNotMatch(await cluster.swarm('volume', 'backups'), /^emptied_db .* ok$/m);

  const { code, stderr } = await cluster.trySwarm('volume', 'restore', '--yes', db.name);
  if (code !== 0) await db.follow(stderr.replace('restore ', 'restore --yes '), 'volume restore');
  await cluster.swarm('service', 'start', db.name);
  await db.hasAllOn('h3');
  await cluster.swarm('volume', 'backup', db.name);
  assert.equal(await db.status(), '');
};

const damaged: Story = async (db, cluster) => {
  const shown = (field: string) => cluster.swarm('volume', 'backups', '--format', `{{.Volume}} {{.${field}}}`);
  const state = async (field: string) => new RegExp(`^${db.name} (.*)`, 'm').exec(await shown(field))?.[1] ?? '';
  const containers = await cluster.containers('h3', db.name);
  await cluster.swarm('volume', 'backup', db.name);
  await until('the first backup is tested', async () => (await state('Tested')) !== '');

  // Cuts off the packs. No backup would notice, since restic reads only its index for that.
  const packs = `${await state('Repository')}/data`;
  assert.notEqual(packs, '/data', 'the volume has a repository');
  await cluster.lab.must('h3', ['sh', '-ec', 'cp -a "$0" "$0.good"; truncate -s 9 "$0"/*/*', packs]);
  assert.match((await cluster.trySwarm('volume', 'restore', '--test', db.name)).stderr, /the test of .* has failed/);
  const status = await db.status();
  assert.match(status, /test of a restore of volume damaged_db has failed/);
  assert.equal(await state('State'), 'test failed');

  await cluster.lab.must('h3', ['sh', '-ec', 'rm -r "$0"; mv "$0.good" "$0"', packs]);
  await db.follow(status, 'volume restore');
  assert.equal(await db.status(), '');
  assert.deepEqual(await cluster.containers('h3', db.name), containers);
  const staging = ['docker', 'volume', 'ls', '--quiet', '--filter', 'name=incoming'];
  await until('nothing is left', async () => (await cluster.lab.must('h3', staging)) === '');
};

const cutOff: Story = async (db, cluster) => {
  await cluster.swarm('volume', 'backup', db.name);
  await cluster.lab.cut('h3');
  await isDown(cluster, 'h3');
  const unconfirmed = await cluster.trySwarm('volume', 'restore', '--node', 'h2', db.name);
  assert.equal(unconfirmed.code, 1);
  assert.match(unconfirmed.stdout + unconfirmed.stderr, /may still write to the volume cut_db on h3/);
  await cluster.swarm('volume', 'restore', '--yes', '--node', 'h2', db.name);
  await db.runsOn('h2');
  await cluster.lab.heal('h3');
  await until('the old task has stopped', async () =>
    (await cluster.containers('h3', db.name)).every(({ running }) => !running),
  );
  await isKept(db, cluster, 'h3', 'h2');
  assert.match(await db.status(), /is split \(.*?\) h3:cut_db \(a backup was restored in place of newer data\)/);
  await cluster.swarm('volume', 'backup', db.name);

  // A stale copy is looked at again before it is removed.
  await cluster.swarm('volume', 'use', db.name, 'h2');
  await cluster.lab.must('h3', ['sh', '-c', `sleep 1; echo late >> ${db.folder}/log`]);
  await isKept(db, cluster, 'h3', 'h2');
  assert.match(await db.status(), /h3:cut_db \(it was written after it had been replaced\)/);
  await cluster.swarm('volume', 'rm', '--force', `h3:${db.name}`);
  assert.equal(await db.status(), '');
};

const renamed: Story = async (db, cluster) => {
  const plan = await cluster.trySwarm(...db.deployment({ volume: 'pgdata' }), '--dry-run');
  assert.match(plan.stdout + plan.stderr, /renamed_pgdata.* empty.*renamed_db|renamed_db.*renamed_pgdata.* empty/);

  for (const { name } of cluster.lab.hosts) await cluster.lab.must(name, ['mkdir', '/var/lib/uploads']);
  await cluster.swarm(...db.deployment({ mounts: ['/var/lib/uploads:/uploads'] }));
  const { stderr } = await cluster.trySwarm('volume', 'move', db.name, 'h2');
  assert.match(stderr, /cannot move .* the data in \/var\/lib\/uploads is on h3/);
  await cluster.swarm('service', 'update', '--label-add', 'swarm.shared-paths=/var/lib/uploads', db.name);
  await cluster.swarm('volume', 'move', db.name, 'h2');
  await db.hasAllOn('h2');
  assert.equal(await cluster.swarm('volume', 'rm', '--stale', db.name), 'h3:renamed_db\n');
};

const rejoined: Story = async (db, cluster) => {
  await cluster.swarm('volume', 'backup', db.name);
  const left = await cluster.tryOn('h3', 'leave');
  const removed = await cluster.trySwarm('node', 'rm', '--force', '--yes', 'h3');
  await cluster.join('h3', await cluster.token());
  for (const { stdout, stderr } of [left, removed]) assert.match(stdout + stderr, /rejoined_db/);
  let advice = '';
  await until('the advice names the copy', async () => (advice = await db.outcome()).includes('rejoined_db h3'));
  assert.match(advice, /"swarm volume use rejoined_db h3", or restore the data of /);
  assert.doesNotMatch(await db.follow(advice, 'volume use'), /Stale/);
  await db.hasAllOn('h3');
  assert.equal(await db.status(), '');
};

const recovered: Story = async (db, cluster, t) => {
  const { lab } = cluster;
  const file = join(dirname(folder(t)('empty')), 'managers');
  await cluster.swarm('manager', 'backup', file);
  await cluster.swarm('volume', 'move', db.name, 'h2');
  await db.runsOn('h2');
  await lab.powerOff('h2');
  await lab.kill('h1', 'swarmd');
  await lab.must('h1', ['rm', '-r', '/var/lib/swarm']);
  const restored = await cluster.trySwarm('manager', 'restore', '--advertise-addr', cluster.address('h1'), file);
  const old = cluster.running(db.name).map(({ id }) => id);
  await cluster.until(
    'the task of the backup has ended',
    () => !cluster.running(db.name).some(({ id }) => old.includes(id)),
  );
  await isDown(cluster, 'h2');
  assert.match(await db.outcome(), /may have newer data on .*h2/);
  assert.match(restored.stdout + restored.stderr, /volume/);
  assert.match(await db.status(), /swarm node rm --force .*h2/);

  await boot(cluster, 'h2');
  // The host of the manager had no container, so it is a new node. The one that it was never answers.
  let advice = '';
  await until('only that one is awaited', async () => /newer data on h1, from/.test((advice = await db.status())));
  await db.follow(advice, 'node rm');
  await db.hasAllOn('h2');
  assert.equal(await db.status(), '');
  assert.match(await cluster.swarm('volume', 'ls'), /^h3 +recovered_db .* stale/m);
};

const refounded: Story = async (db, cluster) => {
  for (const host of ['h1', 'h2']) {
    await cluster.swarm('volume', 'move', db.name, host);
    await db.hasAllOn(host);
  }
  for (const host of ['h3', 'h2', 'h1']) await cluster.on(host, 'leave', '--force');
  await cluster.swarm('init', '--advertise-addr', cluster.address('h1'));
  await cluster.until('the new swarm is seen', () => cluster.nodes.length === 1);
  await cluster.swarm(...db.deployment({}), '--detach');
  const why = /h1:refounded_db was replaced at \S+ by the copy on h2.* Join h2 .*"swarm volume use refounded_db h1"/;
  assert.match(await db.outcome(), why);
  assert.match(await db.status(), why);

  await cluster.join('h2', await cluster.token());
  await db.hasAllOn('h2');
  assert.equal(await db.status(), '');
  assert.match(await cluster.swarm('volume', 'ls'), /^h1 +refounded_db .* stale/m);
};

/** Replicas share a volume unless the file asks for copies, and a second one would then wait for the same node. */
const COPIED = { ...BACKED_UP, 'x-shared': false };

const STORIES: [string, string, Story, Changes?][] = [
  [
    'scaled',
    'a second replica while its node is down does not take the place of its data',
    scaled,
    { settings: COPIED },
  ],
  ['looked', 'a look into a volume that was removed does not let it start empty', lookedInto],
  ['emptied', 'empty backups are reported, and cost no good one', emptied],
  ['damaged', 'restores are tested by themselves, and a failed test is reported', damaged, { settings: TESTED }],
  ['cut', 'writes on a node that was cut off are reported, and only removed by force', cutOff],
  ['renamed', 'plans say what they leave behind', renamed, { settings: {} }],
  ['rejoined', 'after its host has left and joined again, the advice leads to the data', rejoined],
  ['recovered', 'after a restore of the managers, it waits for the node with the data', recovered, { settings: {} }],
  ['refounded', 'a new swarm does not start it on the copy that a move has replaced', refounded, { settings: {} }],
];

test('data in doubt: the cluster waits or says so', async (t) => {
  const restic = await available(t, resticImage());
  if (restic === undefined) return;
  const cluster = await Cluster.up(t, 3);
  await loadImage(cluster.lab, restic);
  const password = folder(t)('password', 'a long password');
  await cluster.swarm('backup-target', 'create', '--password-file', password, 'vault', dirname(password));
  await cluster.swarm('update', '--default-backups=false');
  for (const [stack, title, story, changes] of STORIES) {
    await t.test(title, async (t) => {
      const { settings = BACKED_UP } = changes ?? {};
      // Each stack looks like the removed one of the story before, under a new name.
      const db = await Ledger.start(t, cluster, stack, { on: 'h3', ...changes, settings }, '--accept-empty-data');
      await story(db, cluster, t).finally(() => db.remove());
    });
  }
});
