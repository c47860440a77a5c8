// Tier: rest
// Runs: alone
/** Two servers with kernels of their own. The first begins with the previous release. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { ownBuild, packageOf, packageWith } from '../../lab/packages.js';
import { PREVIOUS_RELEASE } from '../../lab/release.js';
import { until } from '../../lab/run.js';
import { startMachines } from '../../vm/installation.js';
import { Journal, matchDaemonWarnings } from '../../vm/journal.js';
import { SECRET, Shop } from '../../vm/shop.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';

const FIRST = `
services:
  web:
    build: { context: ., network: none }
    init: true
    secrets: [key]
    volumes: ['./www:/www:ro', 'data:/data']
    x-route: shop.test:80,tls=none
secrets: { key: { file: key } }
volumes:
  data: {}`;

/** Adds an executable config, a volume on NFS, and backups. An emulated processor needs a longer freeze. */
const SECOND = `${FIRST.replace(
  `'data:/data']`,
  `'data:/data', 'uploads:/uploads']
    entrypoint: [/start.sh]
    command: httpd -f -h /www
    configs: [{ source: start, target: /start.sh, mode: 0755 }]`,
)}
  uploads:
    driver_opts: { type: nfs, o: 'addr=10.77.0.1,nfsvers=4', device: ':/srv/nfs/uploads' }
configs: { start: { file: start.sh } }
x-backup: { to: vault, schedule: '0 3 29 2 *', method: freeze, max_freeze: 10s }`;

const INSTALL = 'DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends';
const SERVE_NFS = `mkdir -p /srv/nfs/uploads /srv/nfs/backups
${INSTALL} nfs-kernel-server
echo '/srv/nfs 10.77.0.0/24(rw,sync,no_subtree_check,no_root_squash)' >/etc/exports
exportfs -a`;
const MOUNT_TARGET = `${INSTALL} nfs-common
mkdir /mnt/backups
echo 'h1:/srv/nfs/backups /mnt/backups nfs4 defaults 0 0' >>/etc/fstab
mount /mnt/backups`;
/** Debian's NFS packages complain of their own defaults. */
const NFS_STARTS = /^(rpcbind|\(rpcbind\)|rpc\.\w+|nfsdcl\w+|blkmapd|exportfs|sh|kernel: NFSD):/;

test('two hosts: an upgrade, WireGuard, a move, NFS, a backup set and a power cut, on real kernels', async (t) => {
  const installation = await available(t, startMachines(t, 2, packageOf(PREVIOUS_RELEASE.commit)));
  if (!installation) return;
  const { user, machines } = installation;
  const [h1, h2] = [machines[0]!, machines[1]!];
  const journals = await Promise.all(machines.map((machine) => Journal.open(machine)));
  const collectWarnings = (...expected: RegExp[]) => Promise.all(journals.map((each) => each.collect(...expected)));
  const [shop, chapter] = [new Shop(user), chapters(t)];
  const FIND_CONTAINER = 'docker ps -q -f name=shop_web';

  await chapter('the previous release serves a site', async () => {
    await shop.write(FIRST);
    await user.type('npm install -g ./swarm-ts.tgz');
    await shop.swarm('init --yes');
    await shop.swarm('stack deploy --build shop');
    await shop.awaitNotes('h1', 'data');
    assert.deepEqual(await shop.visit('h1', 'data', 'old'), ['old']);
  });

  await chapter("an upgrade keeps the container, its secret and the unit's settings", async () => {
    const container = await h1.run(FIND_CONTAINER);
    await user.type('cat >swarm-ts.tgz; npm install -g ./swarm-ts.tgz', await packageWith());
    await shop.swarm('upgrade --yes --timeout 15m');
    assert.ok((await h1.run('swarmd --version')).includes(await ownBuild()));
    assert.equal(await h1.run(FIND_CONTAINER), container);
    assert.equal(await shop.swarm('exec shop_web cat /run/secrets/key'), SECRET);
    assert.equal(await h1.run('systemctl show --property OOMPolicy --value swarmd'), 'continue\n');
  });

  await chapter("a second host joins, and its proxy reaches the task through the kernel's WireGuard", async () => {
    // The manual's advice for machines that pause, which emulated ones do on a busy processor.
    await shop.swarm('update --down-after 15s');
    await shop.swarm('node add --yes ssh://root@h2');
    await shop.awaitNotes('h2', 'data');
    assert.match(await h2.run('ip -details link show type wireguard'), /wireguard/);
    const readReceived = async () => Number((await h2.run('wg show all transfer')).split('\t')[2]);
    await shop.swarm(`exec shop_web sh -c 'seq 30000 >/tmp/notes'`);
    const before = await readReceived();
    assert.equal((await shop.visit('h2', 'tmp')).length, 30_000);
    assert.ok((await readReceived()) - before > 150_000);
    await collectWarnings();
  });

  await chapter('a task writes to NFS, and starts by a config on the upgraded host', async () => {
    await h1.run(SERVE_NFS);
    await Promise.all(machines.map((machine) => machine.run(MOUNT_TARGET)));
    await collectWarnings(NFS_STARTS);
    await user.type('echo "a long password" >vault.password; echo "another and much longer one" >recovery.key');
    await shop.swarm(
      'backup-target create --password-file vault.password --recovery-key-file recovery.key vault /mnt/backups',
    );
    await shop.write(SECOND);
    await shop.swarm('stack deploy --build shop');
    await shop.visit('h2', 'uploads', 'picture');
    assert.equal(await h1.run('cat /srv/nfs/uploads/notes'), 'picture\n');
    assert.match(await h1.run(`docker logs $(${FIND_CONTAINER})`), /started by the config/);
  });

  await chapter('a move takes the task and its data to the other host', async () => {
    await shop.swarm('volume move --yes shop_data h2');
    assert.deepEqual(await shop.awaitNotes('h1', 'data'), ['old']);
    assert.deepEqual(await shop.visit('h1', 'uploads'), ['picture']);
    assert.equal(await h2.run(`docker exec $(${FIND_CONTAINER}) cat /data/notes`), 'old\n');
  });

  await chapter('a backup set on NFS returns the data of its moment', async () => {
    await shop.visit('h1', 'data', 'before');
    assert.match(await shop.swarm('stack backup shop'), /(stored|nothing has changed since) the backup set/);
    await shop.visit('h1', 'data', 'after');
    await shop.swarm('stack restore --yes --target vault shop');
    assert.deepEqual(await shop.awaitNotes('h1', 'data'), ['old', 'before']);
    await collectWarnings();
  });

  await chapter('after a power cut, the task waits for its host, and returns with each confirmed write', async () => {
    const notes = await shop.visit('h1', 'data', 'confirmed');
    await h2.powerOff();
    await until('h2 is down', async () => /h2 +Down/.test(await shop.swarm('node ls')));
    assert.equal(await h1.run(FIND_CONTAINER), '');
    await h2.powerOn();
    for (const host of ['h1', 'h2']) assert.deepEqual(await shop.awaitNotes(host, 'data'), notes);
    assert.deepEqual(await shop.visit('h2', 'uploads'), ['picture']);
    await collectWarnings(
      NFS_STARTS,
      /^systemd-journald: .*uncleanly shut down/,
      matchDaemonWarnings('node is down', 'the host of a node that is down', 'paths to other nodes are broken'),
    );
  });

  await t.test('the journals have no unexpected warning', () => {
    assert.deepEqual(
      journals.map(({ unexpected }) => unexpected),
      [[], []],
    );
  });
});
