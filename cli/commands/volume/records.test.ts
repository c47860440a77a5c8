import assert from 'node:assert/strict';
import test, { afterEach, beforeEach } from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import type { VolumeInput } from '../../../proto/gen/swarm/v1/Volume.js';
import { makeCluster, makeNode, makeServiceSpec, makeVolume } from '../../../proto/objects.js';
import type { ClusterSpec } from '../../../proto/types.js';
import { FakeSwarm, NOW } from '../../testing/fake-swarm.js';
import { FakeVolumes } from '../../testing/fake-volumes.js';
import { noTerminal } from '../../testing/no-terminal.js';

let fake: FakeSwarm;
let volumes: FakeVolumes;
/** The engine of host-1 has "data" and "other". host-2 is down. */
beforeEach(async () => {
  volumes = new FakeVolumes();
  fake = await FakeSwarm.start(volumes.handlers());
  fake.nodes.set('n2', makeNode({ id: 'n2', status: { state: 'down' }, description: { hostname: 'host-2' } }));
  const Volumes = ['data', 'other'].map((Name) => ({ Name, Driver: 'local', Labels: null }));
  await fake.serveDocker((request, response) => {
    const answer = request.method === 'PUT' ? { folder: '' } : request.url?.endsWith('/volumes') ? { Volumes } : {};
    const isArchive = request.method === 'GET' && request.url?.includes('/archive');
    request.resume().on('end', () => response.end(isArchive ? Buffer.alloc(1024) : JSON.stringify(answer)));
  });
  const mounts = [{ type: 'volume' as const, source: 'data', target: '/d' }];
  fake.put(makeServiceSpec({ name: 'db', task_template: { container_spec: { image: 'db', mounts } } }));
});
afterEach(() => fake.stop());

function record(more: VolumeInput = {}): void {
  const data = { id: 'data', name: 'data', node_id: 'n1', services: ['gone', 'db'], has_data: true, in_use: true };
  volumes.records = [makeVolume({ ...data, ...more })];
}
const on = (node_id: string, state: 'stale' | 'split') => ({ copies: [{ node_id, state }] });
const swarm = (line: string, more = {}) => fake.swarm(line.split(' '), more);
const cells = (table: string): string[] => table.split('\n').map((line) => line.trim().replace(/ {2,}/g, '|'));

test('volume ls: shows size, state, users and the last backup, and the copies of a node that is down', async () => {
  const backup_status = { last_good_at: formatRfc3339(NOW - 3 * 3600_000), failure: 'the target is full' };
  record({ ...on('n2', 'split'), backup_status, policy: { backup: {} }, operation: { kind: 'backup' } });
  volumes.bytes = { data: 2048 };
  const { code, out, err } = await swarm('volume ls');
  assert.deepEqual(cells(out), [
    'NODE|VOLUME NAME|DRIVER|TASKS|SIZE|STATE|SERVICES|LAST BACKUP',
    'host-1|data|local|db.1|2KiB|true (backup under way)|db|3 hours ago',
    'host-1|other|local',
    'host-2|data|local|split (no answer)',
    '',
  ]);
  assert.match(err, /^The volume data is split: host-2:data .* may have data .*"swarm volume use data host-1"/m);
  assert.match(err, /^Volume data: the last backup has failed: the target is full$/m);
  assert.equal(code, 0);
});

test('volume ls: names the command that removes a left anonymous volume, unless that expires', async () => {
  const anonymous = { service: 'db', slot: 1, target: '/app', content: 'files' } as const;
  const readNotes = async (more: VolumeInput): Promise<string> => {
    record(more);
    return (await swarm('volume ls', { isOnTerminal: true })).err;
  };
  assert.match(await readNotes({ anonymous, in_use: false }), /"swarm volume rm --force host-1:data"/);
  assert.doesNotMatch(await readNotes({ anonymous }), /volume rm/);
  assert.doesNotMatch(
    await readNotes({ anonymous: { ...anonymous, unused_since: formatRfc3339(NOW) }, in_use: false }),
    /volume rm/,
  );
});

test('volume ls: a format without the size measures nothing, and --node applies to records too', async () => {
  record(on('n2', 'stale'));
  assert.equal((await swarm('volume ls --node n1 --format {{.Name}}={{.State}}')).out, 'data=true\nother=\n');
  assert.deepEqual(fake.sent('MeasureVolumes'), []);
});

test('volume ls: a true copy that its engine no longer has is shown as missing', async () => {
  record({ name: 'lost' });
  assert.match((await swarm('volume ls')).out, /^host-1 +lost +local +true \(missing\) +db *$/m);
});

test('volume ls: a terminal shows a copy as in use, old or needing a decision, and JSON stays exact', async () => {
  const listStates = async (more: VolumeInput): Promise<string[] | null> => {
    record(more);
    return (await swarm('volume ls', { isOnTerminal: true })).out.match(/(in use|old|needs a decision)( \(.*\))?/g);
  };
  assert.deepEqual(await listStates(on('n2', 'stale')), ['in use', 'old (no answer)']);
  assert.deepEqual(await listStates({ name: 'lost' }), ['needs a decision (missing)']);
  assert.deepEqual(await listStates(on('n2', 'split')), [
    'in use',
    'needs a decision (may have other data, no answer)',
  ]);
  assert.match(
    (await swarm('volume ls --format json', { isOnTerminal: true })).out,
    /"State":"true"[^]*"State":"split"/,
  );
});

test('service ls: tells people, but not scripts, of a task that waits for its data and of a split volume', async () => {
  record(on('n2', 'split'));
  const err = 'waits for its volume data: "swarm volume use"';
  fake.runs = () => ({ status: { state: 'pending', err, reason_code: 'awaits_volume' } });
  const [db] = fake.services.values();
  fake.put(makeServiceSpec({ ...db?.spec, mode: { replicated_job: { total_completions: 1 } } }), db);
  assert.match((await swarm('service ls')).err, /^db\.1: waits for its volume data: .*\nThe volume data is split: /);
  assert.equal((await swarm('service ls -q')).err, '');
});

test('a cluster that has never chosen shows that its tasks wait', async () => {
  record();
  fake.cluster = makeCluster({});
  const { out, err } = await swarm('info');
  assert.deepEqual([/^ On Loss: (.*)$/m.exec(out)?.[1], err], ['wait', '']);
});

test('update --on-loss: the cluster takes wait or empty, but never restore', async () => {
  await swarm('update --on-loss wait');
  assert.match((await swarm('update --on-loss restore')).err, /Only a volume with x-backup can choose restore/);
  assert.deepEqual(
    fake.sent('UpdateCluster').map((sent) => (sent as { spec: ClusterSpec }).spec.on_loss),
    ['wait'],
  );
});

test('update --exec=off: names the volumes whose backups need commands', async () => {
  record({ policy: { backup: { method: 'stop' } } });
  assert.equal((await swarm('update --exec=off')).err, '');
  record({ policy: { backup: { method: 'dump', dump: ['pg_dump'] } } });
  assert.match((await swarm('update --exec=off')).err, /^Warning: the backups of data will fail/);
});

test('service update --on-loss: for all local volumes or one, until it is reset or its mount goes', async () => {
  const update = async (flags: string): Promise<string[]> => {
    const { code, err } = await swarm(`service update -d ${flags} db`);
    assert.equal(code, 0, err);
    return [...fake.services.values()].flatMap(({ spec }) => spec.volumes.map((one) => `${one.source}=${one.on_loss}`));
  };
  assert.deepEqual(await update('--mount-add source=logs,target=/l --on-loss wait'), ['data=wait', 'logs=wait']);
  assert.deepEqual(await update('--on-loss logs=Empty'), ['data=wait', 'logs=empty']);
  assert.match((await swarm('service inspect --pretty db')).out, /^Volumes:\n data:\n {2}On Loss:\twait\n logs:\n/m);
  assert.deepEqual(await update('--on-loss data='), ['logs=empty']);
  assert.deepEqual(await update('--mount-rm /l'), []);
  assert.match((await swarm('service update --on-loss dta=wait db')).err, /a volume that the service mounts: data/);
  assert.match((await swarm('service create --on-loss wait web')).err, /a service with a named local volume/);
});

test('service update --shared-volume: it is kept beside --on-loss, and can be taken back', async () => {
  const update = async (flags: string): Promise<string | undefined> => {
    const { code, err } = await swarm(`service update -d ${flags} db`);
    assert.equal(code, 0, err);
    return /^ {2}Shared:\t(.*)$/m.exec((await swarm('service inspect --pretty db')).out)?.[1];
  };
  assert.equal(await update('--shared-volume data --on-loss wait'), 'by all tasks, on one node');
  assert.equal(await update('--on-loss data='), 'by all tasks, on one node');
  assert.equal(await update('--shared-volume data=false'), 'no, each node has its own copy');
  assert.match((await swarm('service update --shared-volume dta db')).err, /a volume that the service mounts: data/);
});

test('volume use: says what is stale now, and starts empty only after a confirmation', async () => {
  record(on('n2', 'stale'));
  assert.match((await swarm('volume use data n1')).out, /^The true copy of data is on host-1\.\nStale: host-2:data\./);
  for (const line of ['volume use data', 'volume use --empty data n1', 'volume use --empty data'])
    assert.equal((await swarm(line)).code, 1, line);
  await swarm('volume use --empty data', { readLine: () => Promise.resolve('y') });
  await swarm('volume use --empty --force data');
  assert.deepEqual(
    fake.sent('UseVolume').map((sent) => (sent as { node: string }).node),
    ['n1', '', ''],
  );
});

test('volume rm: --stale removes only stale copies, and never by force', async () => {
  record({ copies: [...on('n2', 'split').copies, { node_id: 'n1', state: 'stale', name: 'data.old' }] });
  for (const line of ['volume rm', 'volume rm data', 'volume rm --stale --force', 'volume rm n1:'])
    assert.equal((await swarm(line)).code, 1, line);
  assert.equal((await swarm('volume rm --stale data')).out, 'host-1:data.old\n');
  assert.equal((await swarm('volume rm --force n2:data')).out, 'n2:data\n');
  assert.deepEqual(fake.sent('RemoveVolumeCopy'), [
    { copy: { node: 'n1', name: 'data.old' }, force: false },
    { copy: { node: 'n2', name: 'data' }, force: true },
  ]);
});

test('volume rm: for data on a removed node, the error names the command that gives it up', async () => {
  record({ node_id: 'removed', in_use: false });
  assert.match((await swarm('volume ls')).out, /^removed +data .*node removed/m);
  assert.match((await swarm('volume rm removed:data')).err, /was removed\. .* "swarm volume use --empty data"/);
  assert.doesNotMatch((await swarm('volume rm unknown:data')).err, /--empty/);
});

test('volume inspect: prints the record as JSON, by a template, or for people', async () => {
  record(on('n2', 'stale'));
  assert.equal((await swarm('volume inspect -f {{.NodeID}} data')).out, 'n1\n');
  assert.match(
    (await swarm('volume inspect --pretty data')).out,
    /^True Copy:\thost-1\n.*\nOther Copies:\n host-2:\tstale/m,
  );
  assert.deepEqual(await swarm('volume inspect none').then(({ code, out }) => [code, out]), [1, '[]\n']);
});

test('volume cp: warns of a stale source, and tells the managers of the new copy', async () => {
  record({ node_id: 'n2', ...on('n1', 'stale') });
  const { code, err } = await swarm('volume cp n1:data n1:saved', { terminal: noTerminal });
  assert.match(err, /^Warning: host-1:data is a stale copy: the true one is host-2:data$/m);
  assert.deepEqual([code, fake.sent('NoteVolumeCopy')], [0, [{ node: 'n1', name: 'saved' }]]);
});

test('completion offers volumes, and their copies', async () => {
  record(on('n2', 'stale'));
  const offered = async (line: string) => (await swarm(`completion fish -- ${line} `)).out;
  assert.equal(await offered('volume use'), 'data\n');
  assert.equal(await offered('volume rm'), 'host-1:data\nhost-2:data\n');
  assert.equal(await offered('volume rm --stale'), 'data\n');
});
