// Tier: rest
/** Backups of PostgreSQL under writes, with real restic and a real S3 server, and what breaks them off. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { DEFAULT_RESTIC_IMAGE } from '../../../model/volume/repository.js';
import { ACCESS_KEY_ID, S3Store, SECRET_ACCESS_KEY } from '../../backups/s3.js';
import { BACKUP_PASSWORD } from '../../backups/store.js';
import { loadImage } from '../../images/load.js';
import { postgresImage } from '../../images/postgres.js';
import { resticImage } from '../../images/restic.js';
import { asSoonAs, until } from '../../lab/run.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { hostOf } from '../probe.js';

/** The worker with both databases. The managers are h1 to h3, and h1 has the S3 server. */
const HOME = 'h4';
const MANAGERS = ['h1', 'h2', 'h3'];
/** Each is the name of a service, of its volume, and of its method. */
const METHODS = ['stop', 'dump'] as const;
type Method = (typeof METHODS)[number];

const database = (volume: string) => ({
  image: 'postgres:15',
  environment: { POSTGRES_PASSWORD: 'open' },
  volumes: [`${volume}:/var/lib/postgresql/data`],
  stop_grace_period: '10m',
});
/** Numbers the rows without gaps, so that a lost one shows. */
const WRITE = `CREATE TABLE IF NOT EXISTS orders (n int PRIMARY KEY); INSERT INTO orders SELECT count(*) + 1 FROM orders`;
const writer = (host: string) => ({
  image: 'postgres:15',
  init: true,
  environment: { PGPASSWORD: 'open', PGCONNECT_TIMEOUT: '2' },
  command: ['sh', '-c', `while sleep 0.2; do timeout 5 psql -q -h ${host} -U postgres -c '${WRITE}'; done`],
  deploy: { placement: { constraints: ['node.hostname == h1'] } },
});
const STACK = {
  services: { stop: database('stop'), dump: database('dump'), 'to-stop': writer('stop'), 'to-dump': writer('dump') },
  volumes: {
    stop: { 'x-backup': { to: 'vault', method: 'stop', max_pause: '10m' } },
    dump: {
      'x-backup': {
        to: 'vault',
        method: 'dump',
        dump: 'pg_dump --username postgres --format custom --compress 0 postgres',
        load: 'pg_restore --username postgres --dbname postgres --exit-on-error',
        ready: 'pg_isready --host 127.0.0.1',
      },
    },
  },
};

class Shop {
  readonly cluster: Cluster;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  /** Returns the container of a database, once it runs. */
  async container(method: Method): Promise<{ host: string; id: string }> {
    const { cluster } = this;
    const isUp = ({ node_id }: { node_id: string }): boolean =>
      cluster.nodes.some(({ id, status }) => id === node_id && status.state === 'ready');
    await cluster.until(`shop_${method} runs`, () => cluster.running(`shop_${method}`).some(isUp));
    const task = must(cluster.running(`shop_${method}`).find(isUp), 'its task');
    return { host: hostOf(cluster, task), id: must(task.status.container_status, 'its container').container_id };
  }

  /** Returns how many rows the database has. The table and its index must agree, and have no gap. */
  async rows(method: Method): Promise<number> {
    const query = 'SELECT count(*), (SELECT max(n) FROM orders) FROM orders';
    let numbers: number[] = [];
    await until(`shop_${method} answers`, async () => {
      const { host, id } = await this.container(method);
      const { code, stdout } = await this.cluster.lab.exec(host, [
        'docker',
        'exec',
        id,
        'psql',
        '-U',
        'postgres',
        '-Atc',
        query,
      ]);
      numbers = stdout.trim().split('|').map(Number);
      return code === 0;
    });
    const [count = 0, last] = numbers;
    assert.equal(count, last);
    return count;
  }
  /** Waits for one more row, and returns the number of rows. */
  async written(method: Method): Promise<number> {
    const before = await this.rows(method);
    await until(`shop_${method} takes writes`, async () => (await this.rows(method)) > before);
    return before + 1;
  }

  async backups(): Promise<string> {
    return this.cluster.swarm('volume', 'backups', '--format', '{{.ID}}', 'shop_stop');
  }
  /** Returns the step of the operation on shop_stop, or how the last one has ended. */
  async state(): Promise<string> {
    const [volume] = JSON.parse(await this.cluster.swarm('volume', 'inspect', 'shop_stop')) as {
      Operation?: { Progress: { Step: string } };
      History?: { State: string }[];
    }[];
    return volume?.Operation?.Progress.Step ?? volume?.History?.at(-1)?.State ?? '';
  }
  async reaches(...states: string[]): Promise<string> {
    let state = '';
    await asSoonAs(`shop_stop is at "${states.join('" or "')}"`, async () =>
      states.includes((state = await this.state())),
    );
    return state;
  }
  async restic(): Promise<string> {
    let id = '';
    const list = ['docker', 'ps', '--quiet', '--filter', `ancestor=${DEFAULT_RESTIC_IMAGE}`];
    await asSoonAs('restic runs', async () => (id = (await this.cluster.lab.must(HOME, list)).trim()) !== '');
    return id;
  }
}

test('volume backups: PostgreSQL under writes survives broken runs, and the loss of its node', async (t) => {
  const images = await available(t, Promise.all([postgresImage(), resticImage()]));
  if (!images) return;
  const cluster = await Cluster.up(t, 4, 4, 3);
  const { lab } = cluster;
  const [s3] = await Promise.all([available(t, S3Store.start(lab, 'h1')), ...images.map((one) => loadImage(lab, one))]);
  if (!s3) return;
  const shop = new Shop(cluster);
  const chapter = chapters(t);
  const write = folder(t);
  const keys = ['--access-key-id-file', write('id', ACCESS_KEY_ID), '--secret-access-key-file'];
  const access = [...keys, write('key', SECRET_ACCESS_KEY), '--password-file'];

  await chapter('both methods store a backup', async () => {
    await cluster.swarm('backup-target', 'create', ...access, write('good', BACKUP_PASSWORD), 'vault', s3.address);
    await cluster.swarm('update', '--default-backups=false');
    const constraints = [`node.hostname == ${HOME}`];
    const atHome = {
      services: Object.fromEntries(METHODS.map((name) => [name, { deploy: { placement: { constraints } } }])),
    };
    const file = write('shop.yml', JSON.stringify(STACK));
    await cluster.swarm('stack', 'deploy', '-c', file, '-c', write('home.yml', JSON.stringify(atHome)), 'shop');
    await cluster.swarm('stack', 'deploy', '-c', file, '--accept', 'omitted-file', 'shop');
    for (const method of METHODS) {
      await shop.written(method);
      const before = await shop.container(method);
      assert.match(await cluster.swarm('volume', 'backup', `shop_${method}`), /stored the backup/);
      await shop.written(method);
      assert.equal((await shop.container(method)).id === before.id, method === 'dump');
    }
  });

  await chapter('a wrong password is not stored, and a target that is down stops nothing', async () => {
    const wrong = await cluster.trySwarm('backup-target', 'update', ...access, write('bad', 'wrong'), 'vault');
    assert.match(wrong.stderr, /^Error: .*password/m);
    const before = await shop.container('stop');
    await s3.stop();
    assert.match(
      (await cluster.trySwarm('volume', 'backup', 'shop_stop')).stderr,
      /the backup of shop_stop has failed/,
    );
    await s3.serve();
    assert.deepEqual(await shop.container('stop'), before);
    assert.match((await cluster.trySwarm('check')).stdout, /^backups +WARNING +shop_stop: the last backup has failed/m);
  });

  const restart = async (host: string): Promise<void> => {
    await lab.kill(host, 'swarmd');
    await lab.startSwarmd(host);
    await cluster.agreed(MANAGERS);
  };
  /** Each breaks off an operation while restic waits for the target. A new leader begins it again. */
  const faults: [name: string, strike: () => Promise<unknown>, end: string][] = [
    ['restic is killed', async () => lab.must(HOME, ['docker', 'kill', await shop.restic()]), 'failed'],
    ["the node's swarmd is killed", () => restart(HOME), 'failed'],
    ['the leader is killed', async () => restart(await cluster.leader('h1')), 'succeeded'],
  ];
  for (const [name, strike, end] of faults) {
    await chapter(`${name} while the database is stopped: it starts again`, async () => {
      const [good, rows, { id }] = [await shop.backups(), await shop.written('stop'), await shop.container('stop')];
      // The database cannot end until the target is silent, so the second pass cannot finish before the fault.
      const pid = (await lab.must(HOME, ['docker', 'inspect', '--format', '{{.State.Pid}}', id])).trim();
      await lab.must(HOME, ['bash', '-c', `kill -STOP ${pid}`]);
      await cluster.swarm('volume', 'backup', '--detach', 'shop_stop');
      await shop.reaches('stopping the tasks');
      await s3.silence();
      await lab.must(HOME, ['bash', '-c', `kill -CONT ${pid}`]);
      await shop.reaches('storing what has changed');
      await shop.restic();
      await strike();
      assert.ok((await shop.written('stop')) > rows);
      await s3.answerAgain();
      assert.equal(await shop.reaches('failed', 'succeeded'), end);
      assert.equal((await shop.backups()) === good, end === 'failed');
    });
  }
  for (const [name, strike, end] of faults) {
    await chapter(`${name} during a restore: the database has its own data, or all of the backup`, async () => {
      await shop.written('stop');
      const before = await shop.container('stop');
      await s3.silence();
      await cluster.swarm('volume', 'restore', '--yes', '--detach', 'shop_stop');
      await shop.restic();
      await strike();
      assert.deepEqual(await shop.container('stop'), before);
      await s3.answerAgain();
      assert.equal(await shop.reaches('failed', 'succeeded'), end);
      await shop.written('stop');
      assert.equal((await shop.container('stop')).id === before.id, end === 'failed');
    });
  }

  await chapter('after the loss of the node, every row from before the backup is restored on another', async () => {
    const confirmed = { stop: 0, dump: 0 };
    for (const method of METHODS) {
      confirmed[method] = await shop.written(method);
      await cluster.swarm('volume', 'backup', `shop_${method}`);
    }
    // New rows must not make up for lost ones.
    await cluster.swarm('service', 'rm', 'shop_to-stop', 'shop_to-dump');
    await lab.powerOff(HOME);
    await cluster.until('the node is down', () => cluster.node(HOME).status.state === 'down');
    for (const method of METHODS) {
      assert.match(
        await cluster.swarm('volume', 'restore', '--yes', `shop_${method}`),
        /The old data stays in h4:shop_/,
      );
      assert.ok((await shop.rows(method)) >= confirmed[method]);
    }
  });

  await chapter('the node returns: its tasks stop, and its data stays as a split copy', async () => {
    const before = await Promise.all(METHODS.map((method) => shop.container(method)));
    await lab.boot(HOME);
    await lab.startSwarmd(HOME);
    await cluster.until('its tasks have ended', () => {
      const { id, status } = cluster.node(HOME);
      const tasks = METHODS.flatMap((method) => cluster.tasks(`shop_${method}`)).filter(
        ({ node_id }) => node_id === id,
      );
      return status.state === 'ready' && tasks.every(({ status }) => status.state !== 'running');
    });
    assert.deepEqual(
      (await cluster.containers(HOME)).filter(({ running }) => running),
      [],
    );
    assert.deepEqual(await Promise.all(METHODS.map((method) => shop.container(method))), before);
    const listed = await cluster.swarm('volume', 'ls', '--node', HOME);
    for (const method of METHODS) assert.match(listed, new RegExp(`^h4 +shop_${method} .*split`, 'm'));
  });

  await chapter('no log has a secret', async () => {
    const logs = lab.hosts.map(({ name }) => lab.log(name, 'swarmd', 100_000)).join('\n');
    const shown = logs + (await cluster.swarm('backup-target', 'inspect', 'vault'));
    for (const secret of ['correct horse', SECRET_ACCESS_KEY]) assert.ok(!shown.includes(secret));
  });
});
