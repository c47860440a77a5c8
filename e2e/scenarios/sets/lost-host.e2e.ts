// Tier: promises
// Promise: Tasks stay with their data
// Failure: nobody has set up backups, and the host with the data is destroyed with its disk
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { dirname } from 'node:path';
import test from 'node:test';
import { postgresImage } from '../../images/postgres.js';
import { sqliteImage } from '../../images/sqlite.js';
import { until } from '../../lab/run.js';
import { hostDir } from '../../lab/state.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { clusterWith } from '../data/postgres-stack.js';
import { folder } from '../folder.js';
import { assertShownIn, printedIn } from '../printed.js';
import { hostOf } from '../probe.js';

const GUIDE = 'restores.md';
const SECTION = '## After a lost host';

/** Each writer prints the ids that it has stored. An order has a file and a row. */
const SHOP = `
services:
  db:
    image: postgres:15
    restart: unless-stopped
    environment: { POSTGRES_PASSWORD: secret }
    volumes: [db:/var/lib/postgresql/data]
  orders:
    image: postgres:15
    restart: unless-stopped
    init: true
    depends_on: [db]
    environment: { PGHOST: db, PGUSER: postgres, PGPASSWORD: secret }
    volumes: [./uploads:/uploads]
    tmpfs: [/var/lib/postgresql/data]
    command:
      - sh
      - -c
      - while sleep 1; do id=$$(cat /proc/sys/kernel/random/uuid); echo $$id >/uploads/$$id;
        psql -qc "create table if not exists orders (id text); insert into orders values ('$$id')" 2>/dev/null &&
        echo $$id; done
  notes:
    image: sqlite:3
    restart: unless-stopped
    init: true
    volumes: [notes:/data]
    command:
      - sh
      - -c
      - while sleep 1; do id=$$(cat /proc/sys/kernel/random/uuid);
        sqlite3 /data/notes.db "pragma journal_mode=wal; create table if not exists notes (id);
        insert into notes values ('$$id')" >/dev/null && echo $$id; done
volumes: { db: {}, notes: {} }`;

const formatDiary = (source: string): string => `
services:
  app: { image: busybox, init: true, command: sleep 1d, network_mode: none, volumes: ['${source}:/data'] }
volumes: { data: {} }`;

test('lost host: with nothing set up, one command brings back every write before the last set', async (t) => {
  const cluster = await clusterWith(t, [postgresImage(), sqliteImage()], () => Cluster.up(t, 3, 3, 3));
  if (!cluster) return;
  const { lab } = cluster;
  const chapter = chapters(t);
  const type = (host: string, script: string): Promise<string> =>
    lab.must(host, ['sh', '-ec', `exec 2>&1\n${script.replaceAll('host-', 'h')}`]);
  const readStatus = async (): Promise<string> => (await lab.exec('h1', ['swarm', 'status'])).stdout;
  const setAvailability = (availability: string, ...hosts: string[]) =>
    Promise.all(hosts.map((host) => cluster.swarm('node', 'update', '--availability', availability, host)));
  const inTask = async (service: string, script: string): Promise<string[]> =>
    (await cluster.swarm('exec', service, 'sh', '-c', script)).split('\n').filter(Boolean);
  const readConfirmed = async (service: string): Promise<string[]> => {
    const [container] = await cluster.containers('h2', service);
    return (await lab.must('h2', ['docker', 'logs', container?.id ?? ''])).split('\n').filter(Boolean);
  };
  const deployDiary = (host: string, stack: string, source: string) =>
    type(
      host,
      `mkdir -p /var/lib/${stack}/data; cd /var/lib/${stack}; cat >compose.yaml <<'END'${formatDiary(source)}\nEND
      swarm stack deploy --resolve-image never ${stack}; swarm exec ${stack}_app sh -c 'echo first >/data/diary'`,
    );
  let orders: string[] = [];
  let notes: string[] = [];

  await chapter('a Compose file without a key of ours gets its backups on another host', async () => {
    await setAvailability('pause', 'h1', 'h3');
    const write = folder(t);
    write('uploads', '');
    const project = dirname(write('compose.yaml', SHOP));
    // As on a laptop, only the command sees the project at its path.
    const deploy = `mount --bind ${project} /mnt; cd /mnt; rm uploads; mkdir uploads; swarm stack deploy --resolve-image never shop`;
    await Promise.all([
      lab.must('h1', ['unshare', '--mount', 'sh', '-ec', deploy]),
      deployDiary('h2', 'blog', './data'),
    ]);
    await setAvailability('active', 'h3');
    await setAvailability('pause', 'h2');
    await deployDiary('h1', 'wiki', 'data');
    await setAvailability('active', 'h1', 'h2');
    const isProtected = async (): Promise<boolean> => {
      const volumes = (await cluster.volumes()).filter(({ has_data }) => has_data);
      return volumes.length === 5 && volumes.every(({ backup_status }) => backup_status.last_good_at !== '');
    };
    await until('the first sets come by themselves', isProtected, { everyMs: 3000 });
    const status = await readStatus();
    assert.doesNotMatch(status, /everything|same host/);
    assert.match(status, /of writes \(backup on another host\): .*shop_db/);
  });

  await chapter('a set stops no task', async () => {
    const containers = await cluster.containers('h2');
    [orders = [], notes = []] = await Promise.all(['shop_orders', 'shop_notes'].map(readConfirmed));
    assert.ok(orders.length > 0 && notes.length > 0);
    assert.match(await cluster.swarm('stack', 'backup', 'shop'), /stored the backup set \w+ .* 3 volumes/);
    const tasks = (await cluster.containers('h2')).filter(({ id }) => containers.some((before) => before.id === id));
    assert.deepEqual(tasks, containers);
    await inTask('wiki_app', 'echo later >>/data/diary');
  });

  await chapter('the host is destroyed: nothing restores by itself, and status offers one command', async () => {
    await lab.powerOff('h2');
    rmSync(hostDir(lab.name, 'h2'), { recursive: true });
    await until('status offers it', async () => /swarm node restore/.test(await readStatus()), { everyMs: 2000 });
    assertShownIn(GUIDE, SECTION, await readStatus());
    for (const host of ['h1', 'h3']) assert.doesNotMatch(await lab.must(host, ['docker', 'volume', 'ls']), /shop_/);
  });

  await chapter(
    'that command brings back the rows, their files and the folder, and leaves other data alone',
    async () => {
      const wiki = await cluster.containers('h3', 'wiki_app');
      t.diagnostic(await type('h1', `echo y | ${printedIn(GUIDE, SECTION)}`));
      const services = ['shop_db', 'shop_orders', 'shop_notes', 'blog_app'];
      const runsElsewhere = (name: string): boolean =>
        cluster.running(name).some((task) => hostOf(cluster, task) !== 'h2');
      await cluster.until('all services run', () => services.every(runsElsewhere));
      const query = 'until psql -Atc "select id from orders" 2>/dev/null; do sleep 1; done';
      const rows = await inTask('shop_orders', query);
      const files = await inTask('shop_orders', 'cat /uploads/*');
      const stored = await inTask(
        'shop_notes',
        'sqlite3 -cmd ".timeout 60000" /data/notes.db "pragma integrity_check; select id from notes"',
      );
      const listMissing = (wanted: string[], found: string[]): string[] => wanted.filter((id) => !found.includes(id));
      assert.deepEqual([listMissing(orders, rows), listMissing(rows, files)], [[], []]);
      assert.deepEqual(listMissing(['ok', ...notes], stored), []);
      assert.deepEqual(await inTask('blog_app', 'cat /data/diary'), ['first']);
      assert.deepEqual(await inTask('wiki_app', 'cat /data/diary'), ['first', 'later']);
      assert.deepEqual(await cluster.containers('h3', 'wiki_app'), wiki);
    },
  );
});
