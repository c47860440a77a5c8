/** The commands for backups, against the managers' real logic in virtual time. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { HOUR, MINUTE, SystemClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { BackupWorld, NEVER } from '../../../manager/data/backups/testing/backup-world.js';
import { VolumeApi } from '../../../manager/data/volumes/requests.js';
import { resolveVolume } from '../../../manager/rules/volumes/find.js';
import type { BackupVolumeRequest } from '../../../proto/gen/swarm/v1/BackupVolumeRequest.js';
import type { GetRequest } from '../../../proto/gen/swarm/v1/GetRequest.js';
import { Control } from '../../../proto/load.js';
import { unary } from '../../../proto/rpc/handlers.js';
import { RpcServer } from '../../../proto/rpc/server.js';
import type { Io } from '../../app.js';
import { FakeSwarm, type Result } from '../../testing/fake-swarm.js';
import { HurriedClock } from '../../testing/hurried-clock.js';
import { jsonOf } from '../../testing/results.js';
import { withListStreams } from '../../testing/list-streams.js';

type Swarm = (line: string, io?: Partial<Io>) => Promise<Result>;

async function commandsFor(t: TestContext, world: BackupWorld): Promise<Swarm> {
  const { targets, backups, cluster } = world;
  const fake = await FakeSwarm.start();
  const server = new RpcServer({ clock: new SystemClock(), log: silentLog });
  const slow = <Request extends object, Answer extends object>(
    handle: (request: Request, signal: AbortSignal) => Promise<Answer>,
  ) => unary((request: Request) => world.answer(handle(request, NEVER)));
  const volumes = new VolumeApi({ ...cluster.options, callNode: () => assert.fail('no node is asked') });
  server.addService(
    Control.service,
    withListStreams({
      UseVolume: slow(volumes.use.bind(volumes)),
      PreviewVolumeReplacement: unary(volumes.previewReplacement.bind(volumes)),
      CreateBackupTarget: slow(targets.create.bind(targets)),
      UpdateBackupTarget: slow(targets.update.bind(targets)),
      GetBackupTarget: unary(({ ref }: GetRequest) => targets.get(ref)),
      ListBackupTargets: unary(() => ({ targets: targets.list() })),
      BackupVolume: slow(({ ref, accept }: BackupVolumeRequest) => backups.backUp(ref, accept)),
      GetCluster: unary(() => cluster.view.cluster()!),
      ListNodes: unary(() => ({ nodes: [...cluster.view.nodes.values()] })),
      ListServices: unary(() => ({ services: [...cluster.view.services.values()].map((service) => ({ service })) })),
      RestoreVolume: slow(backups.restore.bind(backups)),
      PreviewVolumeBackup: unary(({ ref }: GetRequest) => backups.previewBackup(ref)),
      PreviewVolumeRestore: slow(backups.previewRestore.bind(backups)),
      ListBackups: slow(backups.list.bind(backups)),
      ListVolumes: unary(() => ({ volumes: [...cluster.view.volumes.values()] })),
      GetVolume: unary(({ ref }: GetRequest) => world.pass(10_000).then(() => resolveVolume(cluster.view, ref))),
    }),
  );
  const socket = join(fake.dir, 'world.sock');
  await server.listenUnix(socket);
  t.after(() => server.close({ graceMs: 0 }).then(() => fake.stop()));
  return (line, io) => fake.swarm(['--host', `unix://${socket}`, ...line.split(' ')], io);
}

const credentialsOf = ({ cluster }: BackupWorld, name: string) =>
  cluster.view.backupTargets.byName(name)?.spec.credentials;
const AWS = { AWS_ACCESS_KEY_ID: 'AKID', AWS_SECRET_ACCESS_KEY: 'sesame' };

test('backup-target: secrets come from a file without its line end, or from the environment', async (t) => {
  const world = await BackupWorld.open();
  const swarm = await commandsFor(t, world);
  const io = { env: { ...AWS, RESTIC_PASSWORD: 'other' }, readFile: () => 'hunter2\r\n' };
  const created = await swarm('backup-target create --password-file p cloud S3:https://s3.example.com/b/', io);
  assert.deepEqual([created.code, created.out], [0, 'cloud\n']);
  assert.match(created.err, /Keep the address and the password outside this swarm/);
  const stored = { password: 'hunter2', access_key_id: 'AKID', secret_access_key: 'sesame', ssh_key: '' };
  assert.deepEqual(credentialsOf(world, 'cloud'), stored);
  assert.match((await swarm('backup-target ls')).out, /^cloud +s3:https:\/\/s3.example.com\/b\b/m);
  assert.doesNotMatch((await swarm('backup-target inspect cloud')).out, /hunter2|AKID|sesame/);

  // An update takes nothing from the environment by accident, and a folder needs no keys of Amazon.
  await swarm('backup-target update --managers-keep Daily=7,weekly=4 cloud', io);
  assert.deepEqual([credentialsOf(world, 'cloud'), world.targets.get('cloud').spec.managers_keep?.daily], [stored, 7]);
  await swarm('backup-target update --from-env cloud', io);
  assert.equal(credentialsOf(world, 'cloud')?.password, 'other');
  await swarm('backup-target create nas /mnt/nas', io);
  assert.equal(credentialsOf(world, 'nas')?.secret_access_key, '');
});

test('backup-target: bad input names its cause', async (t) => {
  const swarm = await commandsFor(t, await BackupWorld.open());
  const refusals: [string, RegExp][] = [
    ['create nas /mnt/nas', /a target needs a password/],
    ['create --password-file - nas /mnt/nas', /stdin is empty/],
    ['create --password-file - --ssh-key-file - nas /mnt/nas', /only one secret can come from stdin/],
    ['update --managers-keep days=7 vault', /write pairs such as daily=7/],
    ['update --managers-keep last=0 vault', /would keep no backup/],
    ['creat', /Did you mean "swarm backup-target create"/],
  ];
  for (const [line, refusal] of refusals) assert.match((await swarm(`backup-target ${line}`)).err, refusal);
});

test('volume backups: shows the last good backup and a failure, and lists what the target has', async (t) => {
  const world = await BackupWorld.withDatabase();
  const swarm = await commandsFor(t, world);
  assert.match((await swarm('volume backups')).out, /^data +vault +never +never +none yet$/m);
  assert.match((await swarm('volume backup data')).out, /^data: stored the backup aaaaaaa2 in vault\. Its tasks were/);
  world.nodes.fail('backup-store');
  assert.equal((await swarm('volume backup data')).code, 1);
  const { out, err } = await swarm('volume backups');
  assert.match(out, /^data +vault +12 hours ago +4B +never +failed$/m);
  assert.equal(err, 'Warning: data: the last backup has failed: cannot reach vault: the target is down\n');
  assert.match(
    (await swarm('volume backups data')).out,
    /^aaaaaaa2 +2026-01-01T00:00:\d\dZ +12 hours +files +4B +h1$/m,
  );
  assert.match((await swarm('volume backups --target vault')).out, /^c +data +aaaaaaa2 /m);
  assert.match((await swarm('volume backups dta')).err, /has no backup of dta/);
  world.nodes.fail('backup-list');
  assert.deepEqual((await swarm('volume backups data')).code, 1);
});

test('volume backups: only a method with a log adds the span that can be restored, and the lag', async (t) => {
  const world = await BackupWorld.withDatabase();
  const swarm = await commandsFor(t, world);
  await world.backUp();
  assert.match((await swarm('volume backups')).out, /TESTED +STATE\n/);
  const times = { restorable_from: '2026-01-01T00:00:05.123Z', stored_until: '2026-01-01T11:59:30.000Z' };
  const archive = { ...times, has_base: true };
  await world.cluster.putVolume({ backup_status: { ...world.cluster.volume().backup_status, archive } });
  assert.match((await swarm('volume backups')).out, /STATE +RESTORABLE FROM +LAG\n.* 2026-01-01T00:00:06Z +30 s\n/);
});

test('volume restore: it replaces the data of a node that is up only after a yes, or with --yes', async (t) => {
  const world = await BackupWorld.withDatabase();
  const swarm = await commandsFor(t, world);
  await world.backUp();
  await world.pass(HOUR);
  const refused = await swarm('volume restore data');
  assert.deepEqual([refused.code, world.nodes.requests('backup-restore')], [1, []]);
  assert.match(refused.err, /use --yes/);
  const agreed = await swarm('volume restore data', { readLine: () => Promise.resolve('y') });
  assert.match(agreed.out, /^data: restored on h1 from the backup aaaaaaa2 .*\(60 minutes old\)/);
  assert.equal((await swarm('volume restore --yes data')).code, 0);
});

test('volume restore: --at says how it has understood the time, and refuses what it cannot do', async (t) => {
  const world = await BackupWorld.withDatabase();
  const swarm = await commandsFor(t, world);
  await world.backUp();
  const { code, err } = await swarm('volume restore --yes --at 10:30 data', { env: { TZ: 'Asia/Kolkata' } });
  assert.deepEqual([code, err.split('\n')[0]], [0, 'Going back to 2026-01-01 10:30:00 UTC+05:30.']);
  assert.equal(world.cluster.volume().history.at(-1)?.backup?.at, '2026-01-01T05:00:00.000Z');
  const refusals: [string, RegExp][] = [
    ['--at noon', /invalid --at "noon": a time such as/],
    ['--at=', /invalid --at ""/],
    ['--at 2031-01-01', /2031-01-01 00:00:00 UTC is in the future/],
    ['--at 1h --snapshot aaaa', /cannot be used with/],
    ['--at 1h --before-revision 2', /cannot be used with/],
    ['--before-revision 0', /invalid revision "0"/],
  ];
  for (const [flags, refusal] of refusals)
    assert.match((await swarm(`volume restore ${flags} data`, { env: { TZ: 'UTC' } })).err, refusal);
});

test('volume backup: a suspect one ends with 1, and shows in both lists until it is accepted', async (t) => {
  const world = await BackupWorld.withDatabase({ method: 'live' });
  const swarm = await commandsFor(t, world);
  await world.backUp();
  assert.doesNotMatch((await swarm('volume backups data')).out, /STATE/);
  world.nodes.data.set('h1:data', '');
  const why = 'suspect: it has only 0B, and the last good one has 4B';
  const advice =
    'If that is right, accept it with "swarm volume backup --accept data". ' +
    'Otherwise repair the data or its dump, and use "swarm volume backup data". ' +
    'The last good backup is kept: "swarm volume restore --snapshot aaaaaaa1 data" brings it back';
  const made = await swarm('volume backup --quiet data');
  assert.deepEqual(
    [made.code, made.err],
    [1, `Error: data: stored the backup aaaaaaa2 in vault, but it is ${why}\n${advice}.\n`],
  );
  const { out, err } = await swarm('volume backups');
  assert.match(out, /^data +vault +12 hours ago +4B +never +suspect$/m);
  assert.equal(err, `Warning: data: the last backup is ${why}. ${advice}\n`);
  assert.match((await swarm('volume backups data')).out, /^aaaaaaa1 .* good\naaaaaaa2 .* suspect$/m);
  assert.equal((await swarm('volume backup --accept data')).code, 0);
  assert.match((await swarm('volume backups')).out, /^data .* 0B +never +ok$/m);
});

test('volume backups: the state is not "ok" while the data is in doubt', async (t) => {
  const world = await BackupWorld.withDatabase();
  const swarm = await commandsFor(t, world);
  await world.backUp();
  world.nodes.data.set('h2:data', 'other rows');
  await world.cluster.putVolume({ copies: [{ node_id: 'h2', state: 'split', cause: 'lost' }] });
  const { out, err } = await swarm('volume backups');
  assert.match(out, /^data .* never +split$/m);
  assert.match(err, /^Warning: The volume data is split: h2:data .*"swarm volume use data h1"/);
});

test('volume backup and restore: a dry run begins nothing, and JSON has the result or a code', async (t) => {
  const world = await BackupWorld.withDatabase();
  const swarm = await commandsFor(t, world);
  const json = async (line: string) =>
    jsonOf(await swarm(`volume ${line} --format json data`, { readLine: () => assert.fail('a script was asked') }));
  const { snapshot } = await json('backup');
  const before = world.cluster.volume('data');
  assert.match((await swarm('volume backup --dry-run data')).out, /^Would back up data to vault\n.*by the method stop/);
  assert.match(
    (await swarm('volume restore --dry-run data')).out,
    /^Would restore data .* aaaaaaa2 .*\nIts present data/,
  );
  const plan = await json('restore --dry-run --yes');
  assert.deepEqual([plan['status'], plan['snapshot'], plan['replaces']], ['planned', snapshot, true]);
  assert.equal((await json('restore --dry-run --snapshot ffff'))['status'], 'failed');
  assert.equal((await json('restore')).error?.code, 'RESTORE_UNCONFIRMED');
  assert.deepEqual(world.cluster.volume('data'), before);
  assert.equal((await json('restore --yes'))['status'], 'succeeded');
  world.nodes.fail('backup-store');
  assert.equal((await json('backup')).error?.code, 'OPERATION_FAILED');
});

test('volume restore and use: they announce the downtime, and ask if a task on a down node may still write', async (t) => {
  const world = await BackupWorld.withDatabase();
  const swarm = await commandsFor(t, world);
  const { cluster } = world;
  await swarm('volume backup data');
  const questions: string[] = [];
  const answer = (...answers: string[]): Partial<Io> => ({
    readLine: (question) => (questions.push(question), Promise.resolve(answers.shift() ?? '')),
  });
  assert.match(
    (await swarm('volume restore data', answer('n'))).err,
    /^Downtime: db is down at the end of the restore/,
  );
  assert.match((await swarm('volume use --empty data', answer('n'))).err, /^Downtime: db is down while it changes/);

  // This world takes tasks that should run off a node that is down.
  const [task] = cluster.view.tasks.byService('db');
  await cluster.write({ action: 'create', kind: 'task', object: { ...task!, id: 'old', desired_state: 'shutdown' } });
  const node = cluster.view.nodes.get('h1')!;
  const status = { ...node.status, state: 'down', host_reachable: true } as const;
  await cluster.write({ action: 'update', kind: 'node', object: { ...node, status } });
  for (const [line, answers] of [
    ['volume restore data', ['n']],
    ['volume use --empty data', ['y', 'n']],
  ] as const) {
    assert.equal((await swarm(line, answer(...answers))).code, 1);
    assert.match(questions.at(-1) ?? '', /db\.1 may still write to the volume data on h1/);
    assert.deepEqual(cluster.records(), ['data on h1 for db']);
  }
  assert.equal((await swarm('volume restore data', answer('y'))).code, 0);
  assert.deepEqual(cluster.records(), ['data on h2 for db; split on h1']);
});

test("volume backup: waits for a scheduled backup and says so once, but not for a user's", async (t) => {
  const world = await BackupWorld.withDatabase({ method: 'freeze', schedule: '*/5 * * * *' });
  const swarm = await commandsFor(t, world);
  world.nodes.before = (name) => (name === 'backup-store' ? MINUTE : undefined);
  while (!world.cluster.volume().operation) await world.pass(1000);
  assert.match((await swarm('volume backup --dry-run data')).out, /^Would back up data/);

  class WorldClock extends HurriedClock {
    override after(ms: number, fn: () => void) {
      return super.after(ms, () => void world.pass(ms).then(fn));
    }
  }
  const { code, err } = await swarm('volume backup --detach data', { clock: new WorldClock() });
  assert.equal(code, 0, err);
  assert.deepEqual(err.match(/^Waiting.*/gm), [
    'Waiting: a scheduled backup of the volume data is under way. To stop it, use "swarm volume cancel data"',
  ]);
  const { history, operation } = world.cluster.volume();
  assert.deepEqual([history.at(-1)?.state, operation?.automatic], ['succeeded', false]);
  assert.match((await swarm('volume backup data')).err, /^Error: a backup of the volume data is under way/m);
});
