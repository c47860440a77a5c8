// Tier: promises
// Software: current
// Promise: Tasks stay with their data
// Failure: every host and the project's folder are destroyed
import assert from 'node:assert/strict';
import test from 'node:test';
import { postgresImage } from '../../images/postgres.js';
import { redisImage } from '../../images/redis.js';
import { resticProgram } from '../../images/restic.js';
import { sqliteImage } from '../../images/sqlite.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { clusterWith } from '../data/postgres-stack.js';
import { printedIn } from '../printed.js';
import { hostOf } from '../probe.js';
import { Album, ALBUM_VOLUME, backUpPatiently } from './album.js';
import { DB_PASSWORD, Gallery, lacking } from './gallery.js';
import { Notes } from './notes.js';
import { Queues } from './queues.js';
import { clusterIdOf, Vault } from './vault.js';

test('total loss: a new host serves the site from the target alone, and each row has its file', async (t) => {
  const cluster = await clusterWith(t, [postgresImage(), sqliteImage(), redisImage()], () => Cluster.up(t, 3, 2));
  if (!cluster) return;
  const { lab } = cluster;
  const [vault, site, chapter] = [new Vault(t), new Gallery(t, lab), chapters(t)];
  const lostCluster = await clusterIdOf(cluster);
  const notes = new Notes(lab, 'h1');
  let before: string[] = [];

  await chapter('a default backup freezes the folders of a project on the server, and restores them', async () => {
    await cluster.waitLongForNodes();
    await notes.create();
    const container = await notes.findContainer();
    await backUpPatiently(cluster, 'stack', 'backup', 'notes');
    assert.equal(await notes.findContainer(), container);
    await notes.damage();
    assert.match(await notes.type('swarm stack restore --yes notes'), /\/var\/lib\/notes\/data\.old-/);
    await notes.assertWhole();
    assert.equal(await notes.type('cat data.old-*/later title.old-*'), 'spam\nspam\n');
  });

  await chapter('one key backs up the app and its database on two nodes, and PostgreSQL keeps running', async () => {
    await vault.addAsOnlyTarget(cluster);
    await site.deploy('h1', 'one');
    const [web, db] = ['shop_web', 'shop_db'].map((name) => hostOf(cluster, cluster.running(name)[0]!));
    if (web === db) await cluster.swarm('volume', 'move', 'shop_project.uploads', db === 'h1' ? 'h2' : 'h1');
    const database = await cluster.containers(db!, 'shop_db');
    before = await site.rows('h1');
    assert.match(await cluster.swarm('stack', 'backup', 'shop'), /stored the backup set \w+ in vault, .* 2 volumes/);
    assert.deepEqual(await cluster.containers(db!, 'shop_db'), database);
  });

  await chapter('swarmd stalls while SQLite is frozen: no upload fails, and the last backup is whole', async () => {
    const album = new Album(t, cluster, 'h1');
    await album.deploy({ method: 'freeze' });
    await album.startUploads();
    const container = await album.findContainer();
    await lab.must('h1', ['docker', 'exec', container, 'truncate', '-s', '30M', '/data/sparse']);
    await album.backUp();
    await album.stallInFreeze();
    await album.uploader.assertGoesOn();
    await lab.signal('h1', 'swarmd', 'SIGCONT');
    await album.assertRestores();
    await album.uploader.assertGoesOn();
    album.uploader.stop();
    assert.equal(await album.findContainer(), container);
  });

  await chapter('a freeze has the keys that Redis has in memory, and stops only one that refuses to save', async () => {
    const queues = new Queues(t, cluster, 'h2');
    await queues.deploy();
    await queues.callAll('MSET first 1 second 2');
    const [plain, locked, stubborn] = await queues.findContainers();
    const said = await queues.backUp();
    assert.match(said, /queues_stubborn was stopped so that Redis saves its memory: it refuses BGSAVE/);
    const after = await queues.findContainers();
    assert.deepEqual([after[0], after[1], after[2] === stubborn], [plain, locked, false]);
    const keys = ['first', 'second'];
    assert.deepEqual(await queues.findStoredKeys(keys), [keys, keys, keys]);
  });

  await chapter('a set in a target has them too, and a test and an extract leave them alone', async () => {
    await notes.deploy({ 'x-backup': { to: 'vault', schedule: '@never' } });
    await notes.type('swarm stack backup notes');
    await notes.damage();
    await notes.type('swarm stack restore --test notes');
    assert.equal(await notes.type('swarm volume extract -q $PWD/data old/note - | tar -xO'), 'first\n');
    assert.equal(await notes.run('cat /title; ls /data/old'), 'spam\n');
  });

  await chapter('one command takes the files out of the backup', async () => {
    const files = await vault.type(lab, 'h1', 'swarm volume extract -q shop_project.uploads . - | tar -xO');
    assert.deepEqual(lacking(before, files.split('\n')), []);
  });

  await chapter("restic alone restores the files, but the workers' password opens no secret", async () => {
    const start = `restic() { ${await resticProgram()} --no-cache --quiet "$@"; }; CLUSTER_ID=${lostCluster}\n`;
    const recipe = printedIn('../reference/backup-sets.md', '### A set without a cluster');
    const files = await vault.type(lab, 'h3', `${start}${recipe}cat shop_project.uploads/data/*`);
    assert.deepEqual(lacking(before, files.split('\n')), []);
    const dump = 'restic -p vault.password -r $ADDRESS/$CLUSTER_ID/_stack.shop dump latest /set.tar';
    const found = await vault.type(
      lab,
      'h3',
      `${start}${dump} | grep -aoF -e manifest.sealed -e ${DB_PASSWORD} -e POSTGRES_PASSWORD_FILE`,
    );
    assert.equal(found, 'manifest.sealed\n');
  });

  await chapter('init, the target and one command bring it back', async () => {
    const pepper = (host: string) => lab.swarm(host, ['exec', 'shop_db', 'sh', '-c', 'echo $PEPPER']);
    const generated = await pepper('h1');
    assert.match(generated, /^\w{64}\n$/);
    await Promise.all(['h1', 'h2'].map((host) => lab.powerOff(host)));
    site.deleteProject();
    await lab.startSwarmd('h3');
    // Default backups would take room on the small disk below.
    const settings = ['--dispatcher-heartbeat', '30s', '--default-backups=false'];
    await lab.swarm('h3', ['init', '--advertise-addr', lab.address('h3'), ...settings]);
    const said = await vault.type(lab, 'h3', `exec 2>&1\n${printedIn('restores.md', '### Restore in a new cluster')}`);
    assert.match(said, /later commits, follow with "swarm volume restore --target vault --cluster \w+ shop_db"/);
    await site.assertWhole('h3', 'one', before);
    await lab.swarm('h3', ['stack', 'env', 'set', '--generate', 'shop', 'PEPPER']);
    assert.equal(await pepper('h3'), generated);
    assert.deepEqual(await site.visit('h3', 'cgi-bin/page?migrations'), ['1']);
    assert.doesNotMatch(
      await lab.must('h3', ['docker', 'volume', 'ls']),
      /\.old-/,
      'a task has started on an empty volume',
    );
  });

  await chapter('the new host gets the folders of a project that was on a lost one', async () => {
    const restored = new Notes(lab, 'h3');
    await restored.type(`swarm stack restore --target vault --cluster ${lostCluster} notes`);
    await restored.assertWhole();
    await restored.type('swarm stack rm notes');
  });

  await chapter('no copy uses the reserve of a small disk, and the holes of a file need no room', async () => {
    const disk = '/var/lib/docker/volumes';
    const source = `--target vault --cluster ${lostCluster}`;
    const run = (script: string) => lab.exec('h3', ['sh', '-ec', script]);
    // The small disk hides all volumes, but restic needs its cache.
    const shrink = `cp -a ${disk}/swarm-restic-cache /run/cache; mount -t tmpfs -o size=15m small ${disk}
      cp -a /run/cache ${disk}/swarm-restic-cache`;
    await lab.must('h3', ['sh', '-ec', shrink]);
    const rehearsal = await run(`swarm stack restore --test ${source} shop`);
    assert.match(rehearsal.stderr, /the copy of shop-rehearsal_db needs \d.* of which 1\.5 MiB must stay free/);
    const extract = await run(`swarm volume extract ${source} ${ALBUM_VOLUME} . ${disk}/album`);
    assert.match(extract.stderr, /the copy of album needs 3\d.* must stay free/);
    const restore = await run(`swarm volume restore ${source} --from ${ALBUM_VOLUME} --node h3 album`);
    assert.equal(restore.code, 0, restore.stderr);
    assert.equal((await run(`stat -c %s ${disk}/album/_data/sparse`)).stdout, `${30 * 2 ** 20}\n`);
  });
});
