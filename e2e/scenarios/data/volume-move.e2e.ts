// Tier: rest
/** Moves of PostgreSQL under writes, and what breaks them off. */
import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import type { Image } from '../../images/image.js';
import { loadImage } from '../../images/load.js';
import { postgresImage } from '../../images/postgres.js';
import { until, type Result } from '../../lab/run.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { hostOf } from '../probe.js';

const WORKERS = ['h2', 'h3'];
/** On h3, this is a small disk of its own. */
const DISK = '/var/lib/docker/volumes';
const DISK_SIZE = '1g';

/** Prints the number of each row that the database has confirmed. */
const WRITER = `n=0; while sleep 0.2; do n=$((n + 1))
  timeout 5 psql -q -h db -U postgres -c "CREATE TABLE IF NOT EXISTS orders (n int PRIMARY KEY);
    INSERT INTO orders VALUES ($n)" 2>/dev/null && echo $n; done`;

/** Patterns for the arguments of the old node's tar. */
const PASSES = {
  'a pass while the task runs': '*--ignore-failed-read*',
  'the last pass': '*ignored\\ --no-recursion*',
};

class Shop {
  readonly cluster: Cluster;
  /** A folder that all hosts share. While it has a file "gate", a tar whose arguments match that waits. */
  readonly #folder = mkdtempSync(join(tmpdir(), 'volume-move-'));

  private constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  /** The database runs on h2, with two volumes. */
  static async up(t: TestContext, image: Image): Promise<Shop> {
    const cluster = await Cluster.up(t, 3, 2);
    const shop = new Shop(cluster);
    const { lab } = cluster;
    t.after(() => rmSync(shop.#folder, { recursive: true }));
    await lab.kill('h3', 'engine', 'SIGTERM');
    await shop.shell('h3', `mkdir -p ${DISK}; mount -t tmpfs -o size=${DISK_SIZE} tmpfs ${DISK}`);
    await lab.startEngine('h3');
    await Promise.all([lab.startSwarmd('h3'), loadImage(lab, image), cluster.waitLongForNodes()]);
    await cluster.swarm('network', 'create', 'net');
    const create = ['service', 'create', '--network', 'net', '--no-resolve-image', '--name'];
    await cluster.swarm(
      ...[...create, 'db', '--constraint', 'node.role==worker', '--env', 'POSTGRES_PASSWORD=open'],
      ...['--mount', 'type=volume,source=db,target=/var/lib/postgresql/data,volume-label=shop=yes'],
      ...['--mount', 'type=volume,source=exports,target=/exports', '--stop-grace-period', '10m', 'postgres:15'],
    );
    await cluster.swarm(
      ...[...create, 'writer', '--constraint', 'node.role==manager', '--init', '--env', 'PGPASSWORD=open'],
      ...['postgres:15', 'sh', '-c', WRITER],
    );
    await cluster.join('h3', await cluster.token());
    await cluster.until(
      'h3 is ready',
      () => cluster.nodes.filter(({ status }) => status.state === 'ready').length === 3,
    );
    await shop.installGate();
    return shop;
  }

  shell(host: string, script: string): Promise<string> {
    return this.cluster.lab.must(host, ['bash', '-ec', script]);
  }

  /** On h2. It lasts until the host is switched off. */
  async installGate(): Promise<void> {
    const folder = this.#folder;
    const wait = `touch ${folder}/reached; while [ -e ${folder}/gate ]; do sleep 0.05; done`;
    const script = `#!/bin/bash
      [ -e ${folder}/gate ] && [[ "$*" == $(<${folder}/gate) ]] && { ${wait}; }
      exec ${folder}/tar "$@"`;
    writeFileSync(join(folder, 'waiting-tar'), script, { mode: 0o755 });
    await this.shell('h2', `cp "$(command -v tar)" ${folder}/; mount --bind ${folder}/waiting-tar "$(command -v tar)"`);
  }

  /** Moves the database to h3. `fault` happens when the pass has begun. */
  async moveWith(pass: string, fault: () => Promise<unknown>): Promise<Result> {
    const [gate, reached] = [join(this.#folder, 'gate'), join(this.#folder, 'reached')];
    rmSync(reached, { force: true });
    writeFileSync(gate, pass);
    let early: Result | undefined;
    const moving = this.cluster.trySwarm('volume', 'move', '--max-pause', '20m', 'db', 'h3');
    void moving.then((result) => (early = result));
    await until('the pass has begun', () => existsSync(reached) || early !== undefined);
    assert.equal(early, undefined);
    await fault();
    rmSync(gate);
    return moving;
  }

  /** The database runs on this host only, takes writes, and has every row that it has ever confirmed. */
  async check(host: string): Promise<void> {
    const { cluster } = this;
    const confirmed = async (): Promise<string[]> =>
      (await this.shell('h1', 'docker logs "$(docker ps -qf name=writer)"')).split('\n').slice(0, -1);
    await cluster.until(
      `db runs on ${host}`,
      () =>
        cluster
          .running('db')
          .map((task) => hostOf(cluster, task))
          .join() === host,
    );
    const before = (await confirmed()).length;
    await until('db takes writes', async () => (await confirmed()).length > before + 1, { everyMs: 300 });
    const wanted = await confirmed();
    const query = `docker exec "$(docker ps -qf name=db)" psql -U postgres -Atc 'SELECT n FROM orders'`;
    const stored = new Set((await this.shell(host, query)).split('\n'));
    assert.deepEqual(
      wanted.filter((row) => !stored.has(row)),
      [],
    );
    for (const other of WORKERS.filter((each) => each !== host))
      assert.equal(await this.shell(other, 'docker ps -q'), '');
    for (const each of WORKERS) {
      const isTidy = async () => !(await this.shell(each, 'docker volume ls -q')).includes('.incoming-');
      await until(`${each} has no staging volume`, isTidy, { everyMs: 300 });
    }
  }
}

test('volume move: PostgreSQL loses no row, wherever a move breaks off', async (t) => {
  const image = await available(t, postgresImage());
  if (!image) return;
  const shop = await Shop.up(t, image);
  const chapter = chapters(t);
  const { cluster } = shop;
  const { lab } = cluster;
  const restart = async (host: string): Promise<void> => {
    await lab.kill(host, 'swarmd');
    await lab.startSwarmd(host);
  };
  const powerCycle = async (): Promise<void> => {
    await lab.powerOff('h2');
    await lab.boot('h2');
    await shop.installGate();
    await lab.startSwarmd('h2');
  };
  const fillDisk = () => shop.shell('h3', `cat /dev/zero >${DISK}/ballast || true`);
  await shop.check('h2');

  const refused = await cluster.trySwarm('volume', 'move', 'db', 'h1');
  assert.match(refused.stderr, /h1 cannot take it: the service db cannot run there: .*node.role ?== ?worker/);

  for (const [name, pass] of Object.entries(PASSES)) {
    const faults = [
      ['a cancel', () => cluster.swarm('volume', 'cancel', 'exports'), /a user has cancelled it/],
      ['a full disk', fillDisk, /node h3: the copy of \w+ needs more than .* must stay free/],
      ["a crash of the new node's swarmd", () => restart('h3'), /h3/],
      ['a power failure of the old node', powerCycle, /h2/],
    ] as const;
    for (const [what, fault, cause] of faults)
      await chapter(`${what} during ${name}`, async () => {
        const { code, stderr } = await shop.moveWith(pass, fault);
        assert.equal(code, 1, stderr);
        assert.match(stderr.slice(stderr.indexOf('Error:')), cause);
        await shop.shell('h3', `rm -f ${DISK}/ballast`);
        await shop.check('h2');
      });

    await chapter(`a new leader begins again after ${name}, and the volumes can move back`, async () => {
      const { code, stdout, stderr } = await shop.moveWith(pass, () => restart('h1'));
      assert.equal(code, 0, stderr);
      assert.match(stdout, /^db: moved to h3, together with exports. The copy on h2 is stale/);
      await shop.check('h3');
      assert.equal(await shop.shell('h3', `docker volume inspect -f '{{.Labels.shop}}' db`), 'yes\n');
      assert.match(await cluster.swarm('volume', 'move', 'db'), /moved to h2.* What h2 had before is now in db\.old-/);
      await shop.check('h2');
    });
  }

  await chapter('a drain says that the task cannot move, and --move-volumes takes the data along', async () => {
    const drain = ['node', 'update', '--availability', 'drain'];
    const { stderr } = await cluster.trySwarm(...drain, 'h2');
    assert.match(stderr, /these tasks cannot move, since their data stays on h2: db.1 \(db, exports\)/);
    await cluster.until('db waits', () => cluster.tasks('db').at(-1)?.status.reason_code === 'awaits_volume');
    await cluster.swarm(...drain, '--move-volumes', '--wait', 'h2');
    await shop.check('h3');

    const stuck = await cluster.trySwarm(...drain, '--move-volumes', 'h3');
    assert.match(stuck.stderr, /no node can take it: .* So h3 was not changed/);
    assert.equal(cluster.node('h3').spec.availability, 'active');
    await cluster.swarm('node', 'update', '--availability', 'active', 'h2');
    await cluster.swarm(...drain, '--move-volumes', 'h3');
    await shop.check('h2');
    const ended = cluster.tasks('db').findLast((task) => hostOf(cluster, task) === 'h3');
    assert.equal(ended?.status.reason_code, 'volume_held', 'it has run until the last pass');
  });
});
