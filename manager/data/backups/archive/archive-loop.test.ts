// Tier: promises
import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339, MINUTE } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import { assertEvery } from '../../../../lib/testing/every.js';
import { listVolumeBackupProblems } from '../../../../model/volume/backup-health.js';
import { formatFingerprint } from '../../../../model/volume/wal.js';
import type { BackupPolicyInput } from '../../../../proto/gen/swarm/v1/BackupPolicy.js';
import { makeNetwork, makeService } from '../../../../proto/objects.js';
import { getArchiveStatus } from '../../../rules/volumes/archive-status.js';
import { EXIT_NOT_READY } from '../postgres/scripts.js';
import { getOwnRepository } from '../repository.js';
import { BackupWorld } from '../testing/backup-world.js';
import { getArchiveTarget, waitForArchivedWal } from './flush.js';
import { getReceiverName, getReceiverSessionName } from './receiver.js';

const segment = (number: number): string => `00000001${number.toString(16).toUpperCase().padStart(16, '0')}`;
const digest = (number: number, forkedAt: number): string => String(number).padStart(64, number < forkedAt ? 'a' : 'b');
const RUNNING = {
  running_since: 'the start',
  status: { state: 'running', container_status: { container_id: 'c' } },
} as const;

/** The service db on h1, with a database and a receiver that are a few numbers. */
class Shop {
  readonly world: BackupWorld;
  version = 15;
  system = '7';
  /** Stands for the bytes of the WAL. From the segment `forkedAt` on, they are other ones. */
  forkedAt = Infinity;
  /** As the receiver has them. */
  receivedFork = Infinity;
  written = 1;
  oldest = 1;
  received = 1;
  isCutOff = false;
  refusal: { code: number; output: string } | undefined;

  constructor(world: BackupWorld) {
    this.world = world;
    world.nodes.more = {
      'archive-command': ({ input }) => this.refusal ?? { code: 0, output: JSON.stringify(this.#examined(input)) },
      'archive-fingerprint': () => ({
        fingerprint: formatFingerprint({
          segment: segment(this.received),
          end: 8,
          digest: digest(this.received, this.receivedFork),
        }),
      }),
      'archive-ship': () => ({ next: segment(this.received) }),
      'archive-list': () => ({ parts: [] }),
    };
  }

  static async open(prepare?: (shop: Shop) => void): Promise<Shop> {
    const shop = new Shop(await BackupWorld.open());
    const { cluster } = shop.world;
    prepare?.(shop);
    await cluster.write({
      action: 'create',
      kind: 'network',
      object: makeNetwork({ id: 'net', spec: { name: 'net' } }),
    });
    await shop.deploy({ method: 'postgres' });
    shop.world.nodes.data.set('h1:data', 'rows');
    await cluster.addTask('db', 'h1', RUNNING);
    await shop.world.pass(MINUTE);
    return shop;
  }

  deploy(backup: BackupPolicyInput, env: string[] = []): Promise<void> {
    const { cluster } = this.world;
    const container_spec = {
      image: 'postgres',
      env,
      mounts: [{ type: 'volume' as const, source: 'data', target: '/data' }],
    };
    const task_template = { container_spec, networks: [{ target: 'net' }] };
    const volumes = [{ source: 'data', backup: { target: 'vault', ...backup } }];
    const old = cluster.view.services.get('db');
    const object = makeService({ ...old, id: 'db', spec: { name: 'db', task_template, volumes } });
    return cluster.write({ action: old ? 'update' : 'create', kind: 'service', object });
  }

  get status() {
    return getArchiveStatus(this.world.cluster.volume());
  }
  get receiver() {
    return this.world.cluster.view.services.byName('swarm-archive-data');
  }
  get problems(): string {
    const { cluster } = this.world;
    return listVolumeBackupProblems(cluster.volume(), cluster.clock.now())
      .map(({ text }) => text)
      .join('\n');
  }
  get bases(): number {
    return this.world.nodes.good().length;
  }
  /** What the last command has told the database. */
  get statements(): string {
    return this.world.nodes.requests('archive-command').at(-1)?.input ?? '';
  }

  /** Returns the number of base backups a minute after the next task has started. */
  async restart(meanwhile: () => unknown = () => undefined): Promise<number> {
    const { cluster } = this.world;
    await cluster.endTask(this.status.task_id);
    await this.world.pass(10_000);
    assert.equal(this.receiver?.id, undefined);
    await meanwhile();
    const id = await cluster.addTask('db', 'h1', RUNNING);
    await this.world.pass(MINUTE);
    assert.ok(this.receiver?.spec.task_template.container_spec.command.includes(`db.1.${id}`));
    return this.bases;
  }

  #examined(statements: string): object {
    const [, name = '', known] = /'matches', .*'00000001(\w{16})'.* = '(\w{64})'/.exec(statements) ?? [];
    const asked = parseInt(name, 16);
    const hasAsked = asked >= this.oldest && asked <= this.written;
    const command = this.receiver?.spec.task_template.container_spec.command;
    const isConnected = !this.isCutOff && command?.includes(getReceiverSessionName(this.status));
    if (isConnected) [this.received, this.receivedFork] = [this.written, this.forkedAt];
    return {
      ...{
        version: this.version,
        system: this.system,
        folder: '/data/pg',
        port: 5432,
        limit_mb: 64,
        segment_bytes: 2 ** 24,
      },
      ...{ position: `0/${this.written}000008`, segment: segment(this.written), oldest: segment(this.oldest).slice(8) },
      ...{ end: 8, digest: digest(this.written, this.forkedAt) },
      matches: hasAsked ? known === digest(asked, this.forkedAt) : null,
      current: isConnected || null,
    };
  }
}

test('archive: it begins with a receiver on another node and a base backup, and stores only what is new', async () => {
  const shop = await Shop.open();
  const { world } = shop;
  assert.deepEqual([shop.status.node_id, shop.status.has_base, shop.bases, shop.problems], ['h3', true, 1, '']);
  const ships = world.nodes.requests('archive-ship').length;
  await world.pass(10 * MINUTE);
  assert.equal(world.nodes.requests('archive-ship').length, ships);
  assert.ok(world.cluster.clock.now() - Date.parse(shop.status.stored_until) < MINUTE);

  shop.written = 5;
  await world.pass(limits.archive_interval_ms + 5000);
  assert.equal(shop.status.next_segment, segment(5));
  const { id } = shop.receiver!;
  await world.changeLeader();
  await world.pass(MINUTE);
  assert.deepEqual([shop.receiver?.id, shop.bases], [id, 1]);
});

test('archive: the database keeps what the target lacks, so another receiver continues the chain', async () => {
  const shop = await Shop.open();
  const { world, status: before } = shop;
  world.nodes.fail('archive-ship');
  shop.written = 3;
  await world.pass(2 * MINUTE);
  assert.match(shop.problems, /its WAL has not been archived since .*the target is down/);
  assert.match(shop.statements, /pg_replication_slot_advance.*to_hex\(1 /);

  await world.cluster.setNode('h3', 'down');
  world.nodes.heal();
  await world.pass(MINUTE);
  assert.ok(shop.receiver?.spec.task_template.container_spec.command.includes(segment(1)));
  const { node_id, chain, left_nodes } = shop.status;
  assert.deepEqual([node_id, chain, left_nodes, shop.problems], ['h2', before.chain, ['h3'], '']);
  await world.cluster.setNode('h3', 'ready');
  await world.pass(MINUTE);
  assert.deepEqual([shop.status.node_id, shop.status.left_nodes], ['h2', []]);
});

test('archive: a label sends the receiver away, and its successor claims nothing before it has caught up', async () => {
  const shop = await Shop.open();
  const { cluster, nodes } = shop.world;
  const node = cluster.view.nodes.get('h3')!;
  Object.assign(shop, { isCutOff: true, written: 3 });
  await cluster.write({
    action: 'update',
    kind: 'node',
    object: { ...node, spec: { ...node.spec, labels: { 'swarm.archive': 'OFF' } } },
  });
  await shop.world.pass(3 * MINUTE);
  const ships = nodes.calls.filter(({ name, node }) => name === 'archive-ship' && node === 'h2');
  assertEvery(ships, ({ request }) => 'until' in request && request.until === '');
  assert.notEqual(shop.status.stored_until, '');
});

test('archive: a receiver that has nowhere to go keeps working on its drained node', async () => {
  const shop = await Shop.open();
  const { cluster } = shop.world;
  const set = (id: string, availability: 'drain' | 'active'): Promise<void> => {
    const node = cluster.view.nodes.get(id)!;
    return cluster.write({ action: 'update', kind: 'node', object: { ...node, spec: { ...node.spec, availability } } });
  };
  await cluster.addTask(shop.receiver!.id, 'h3', { ...RUNNING, service_name: shop.receiver!.spec.name });
  for (const id of ['h1', 'h2', 'h3']) await set(id, 'drain');
  shop.written = 3;
  await shop.world.pass(MINUTE);
  assert.deepEqual([shop.status.next_segment, shop.problems], [segment(3), '']);
  await set('h1', 'active');
  await shop.world.pass(MINUTE);
  assert.equal(shop.status.node_id, 'h1');
});

test('archive: a gap is a problem until a base backup ends it, however often that fails', async () => {
  const shop = await Shop.open();
  const { world, status: before } = shop;
  shop.isCutOff = true;
  await world.pass(3 * MINUTE);
  assert.match(shop.problems, /its WAL receiver, the service swarm-archive-data, does not run/);
  world.nodes.fail('backup-store');
  Object.assign(shop, { written: 9, oldest: 4 });
  await world.pass(MINUTE);
  Object.assign(shop, { isCutOff: false, received: 9 });
  await world.pass(180 * MINUTE);
  assert.notEqual(shop.status.chain, before.chain);
  assert.match(shop.problems, /its WAL archive has a gap/);
  world.nodes.heal();
  await world.pass(31 * MINUTE);
  assert.deepEqual([shop.bases, shop.problems], [2, '']);
});

test('archive: the next task continues the chain, unless its version or its copy of the data is another one', async () => {
  const shop = await Shop.open();
  const { cluster } = shop.world;
  assert.equal(await shop.restart(), 1);
  assert.equal(await shop.restart(() => (shop.version = 18)), 2);
  assert.equal(await shop.restart(() => cluster.putVolume({ generation: cluster.volume().generation + 1 })), 3);
});

for (const [how, after] of [
  ['and is still behind', { written: 2, forkedAt: 2 }],
  ['and has written past the old position', { written: 7, forkedAt: 2 }],
  ['by less than the last reconciliation has seen', { written: 7, forkedAt: 5 }],
] as const)
  test(`archive: a database that has gone back in time ${how} begins a new chain`, async () => {
    const shop = await Shop.open();
    shop.written = 4;
    await shop.world.pass(MINUTE);
    const { chain } = shop.status;
    Object.assign(shop, { written: 5, received: 5 });
    assert.equal(await shop.restart(() => Object.assign(shop, after)), 2);
    assert.notEqual(shop.status.chain, chain);
  });

test('archive: so does one whose task has gone back with it, and until its base backup that is a problem', async () => {
  const shop = await Shop.open();
  shop.world.nodes.fail('backup-store');
  shop.forkedAt = 1;
  await shop.world.pass(MINUTE);
  assert.match(shop.problems, /the database has gone back in time, so new commits cannot be restored/);
  shop.world.nodes.heal();
  await shop.world.pass(10 * MINUTE);
  assert.deepEqual([shop.bases, shop.problems], [2, '']);
});

test('archive: if the leader has gone back too, the target ends the chain', async () => {
  const shop = await Shop.open();
  const { chain: old } = shop.status;
  shop.world.nodes.more['archive-ship'] = ({ chain }) =>
    chain === old ? { next: '', lacksArchived: true } : { next: segment(shop.received) };
  await shop.world.changeLeader();
  await shop.world.pass(2 * MINUTE);
  assert.deepEqual([shop.status.began_because, shop.bases], ['the database has gone back in time', 2]);
});

test('archive: a later base backup of a chain that the leader has forgotten is followed by one of its own', async () => {
  const shop = await Shop.open();
  const stored = shop.world.nodes.repositories.get('c/data')!;
  const time = new Date(shop.world.cluster.clock.now()).toISOString();
  stored.push({ ...stored[0]!, snapshot: 'f', time, base: { ...stored[0]!.base!, chain: 'forgotten' } });
  await shop.world.changeLeader();
  await shop.world.pass(10 * MINUTE);
  assert.deepEqual([shop.bases, stored.at(-1)?.base?.chain, shop.problems], [3, shop.status.chain, '']);
});

test('archive: without the segment that would prove it, only the same task continues the chain', async () => {
  const shop = await Shop.open();
  Object.assign(shop, { written: 5, oldest: 4 });
  await shop.world.pass(MINUTE);
  assert.equal(shop.bases, 1);
  assert.equal(await shop.restart(() => Object.assign(shop, { written: 9, oldest: 8 })), 2);
});

test('archive: a new database is a problem, and expires no backup, until it is accepted or the former is back', async () => {
  const shop = await Shop.open();
  await shop.deploy({ method: 'postgres', keep: { last: 1 } });
  await shop.restart(() => (shop.system = '8'));
  await shop.restart(() => (shop.system = '9'));
  await shop.world.backUp();
  assert.match(shop.problems, /it has a different database/);
  assert.deepEqual([await shop.restart(() => (shop.system = '7')), shop.problems], [5, '']);
  await shop.restart(() => (shop.system = '8'));
  await shop.world.backUp('data', { accept: true });
  assert.deepEqual([shop.bases, shop.problems], [1, '']);
});

test('archive: a new database is no problem if a user has had to accept its folder, but the next one is', async () => {
  const shop = await Shop.open();
  await shop.restart(() => {
    shop.system = '8';
    return shop.deploy({ method: 'postgres' }, ['PGDATA=/data/new']);
  });
  assert.doesNotMatch(shop.problems, /it has a different database/);
  await shop.restart(() => (shop.system = '9'));
  assert.match(shop.problems, /it has a different database/);
});

test('archive: a database may take a minute to start, but a wrong image is a problem at once', async () => {
  const shop = await Shop.open((shop) => (shop.refusal = { code: 1, output: 'it has no psql' }));
  assert.match(shop.problems, /it has no psql/);
  shop.refusal = undefined;
  await shop.world.pass(MINUTE);
  shop.refusal = { code: EXIT_NOT_READY, output: 'it is starting' };
  await shop.world.pass(50_000);
  assert.equal(shop.problems, '');
  await shop.world.pass(MINUTE);
  assert.match(shop.problems, /it is starting/);
});

test('archive: the node decides when a command has taken too long, since its host may be starved', async () => {
  const shop = await Shop.open();
  const { nodes } = shop.world;
  nodes.before = (name) => (name === 'archive-command' ? 2 * MINUTE : undefined);
  await shop.world.pass(10 * MINUTE);
  assert.equal(shop.status.failure, '');
  assert.equal(nodes.requests('archive-command').at(-1)?.timeoutMs, limits.archive_command_ms);
});

test('archive: a set gets its WAL at the second attempt, although the first one has used up its time', async (t) => {
  const { world, status } = await Shop.open();
  const { view, clock } = world.cluster;
  const [volume, at] = [world.cluster.volume(), formatRfc3339(clock.now())];
  const [chain, first] = [status.chain, segment(1)];
  const base = {
    chain,
    first,
    version: '15',
    system: '7',
    folder: '/data/pg',
    ended: formatRfc3339(clock.now() - MINUTE),
  };
  const listings = [
    [],
    [{ snapshot: 's', time: at, chain, first, last: first, until: at, position: '', fingerprint: '' }],
  ];
  world.nodes.before = (name) => (name === 'archive-list' ? 2 * MINUTE : undefined);
  world.nodes.more['archive-list'] = () => ({ parts: listings.shift() ?? [] });
  const caller = { view, clock, callNode: world.nodes.call, signal: t.signal };
  const backups = getOwnRepository(view, getArchiveTarget(view, 'vault'), volume.id);
  await Promise.all([waitForArchivedWal(caller, volume, backups, { base, at }), world.pass(5 * MINUTE)]);
  assert.deepEqual(listings, []);
});

test('archive: after a change of the method, nothing of it is left, and nothing runs', async () => {
  const shop = await Shop.open();
  const { cluster, nodes } = shop.world;
  await shop.deploy({ method: 'live' });
  await shop.world.pass(MINUTE);
  assert.match(shop.statements, /DROP ROLE/);
  assert.deepEqual(
    [cluster.volume().backup_status.archive, shop.receiver, [...cluster.view.secrets.values()]],
    [null, undefined, []],
  );
  const calls = nodes.calls.length;
  await shop.world.pass(10 * MINUTE);
  assert.equal(nodes.calls.length, calls);
});

test('archive: each volume has a receiver with a name of its own that a service may have', () => {
  const names = ['shop_db', 'shop.db', 'Shop_db', 'db@größe', 'x'.repeat(200), 'x'.repeat(201)].map(getReceiverName);
  assert.equal(new Set(names.map((name) => name.toLowerCase())).size, names.length);
  for (const name of names) assert.match(name, /^[\w-]{1,62}[a-z\d]$/);
});
