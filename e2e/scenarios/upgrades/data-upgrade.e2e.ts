// Tier: rest
/** The state and the backups that a version without marks has written, and its running database. */
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { loadImage } from '../../images/load.js';
import { resticImage, resticProgram } from '../../images/restic.js';
import { releaseOf } from '../../lab/release.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { Ledger } from '../ledger.js';
import { upgradeAllDaemons } from './cold-upgrade.js';

const WITHOUT_MARKS = '4d6771e6';

test('data upgrade: volumes of 0.8.2 get marks while their tasks run, and its backups open', async (t) => {
  const [old, restic] = (await available(t, Promise.all([releaseOf(WITHOUT_MARKS), resticImage()]))) ?? [];
  if (old === undefined || restic === undefined) return;
  const cluster = await Cluster.up(t, 2, 0);
  const { lab } = cluster;
  for (const { name } of lab.hosts) lab.install(name, old);
  await cluster.form(2, 1);
  await Promise.all([cluster.waitLongForNodes(), loadImage(lab, restic)]);
  const password = folder(t)('password', 'a long password');
  const managers = join(dirname(folder(t)('empty')), 'managers');
  const create = ['create', '--managers-schedule', '@yearly', '--password-file'];
  await cluster.swarm('volume', 'target', ...create, password, 'vault', dirname(password));
  const settings = { 'x-backup': { to: 'vault', method: 'live' } };
  const db = await Ledger.start(t, cluster, 'shop', { on: 'h1', settings });
  await cluster.swarm('volume', 'move', db.name, 'h2');
  const backedUp = db.confirmed;
  await cluster.swarm('volume', 'backup', db.name);
  await cluster.swarm('backup', managers);

  const chapter = chapters(t);
  const isMarked = async (): Promise<boolean> =>
    (await lab.exec('h2', ['test', '-s', join(dirname(db.folder), 'swarm-mark')])).code === 0;

  await chapter('the volume gets a mark, and no task stops', async () => {
    const before = await cluster.containers('h2', db.name);
    await upgradeAllDaemons(cluster);
    await until('the volume has a mark', isMarked);
    await db.hasAllOn('h2');
    assert.deepEqual([await cluster.containers('h2', db.name), await db.status()], [before, '']);
    assert.match(await cluster.swarm('volume', 'ls'), /^h1 +shop_db .* stale/m);
    await cluster.swarm('service', 'update', '--force', db.name);
    await db.hasAllOn('h2');
  });

  await chapter("status leads the managers' backups out of the target whose password the worker has", async () => {
    // The worker would run restic for a default backup too.
    await cluster.swarm('update', '--default-backups=false');
    const status = async (): Promise<string> => (await cluster.trySwarm('status')).stdout.replace(/\s+/g, ' ');
    const id = (await cluster.swarm('info', '--format', '{{.ClusterID}}')).trim();
    const program = await resticProgram();
    /** Reads the managers' last backup by restic alone. `of`: the password file in the folder of the target. */
    const fetch = (of: string, passwordFile: string) => {
      const repository = ['--repo', join(dirname(of), id, '_managers'), '--password-file', passwordFile];
      const dump = [program, '--no-cache', ...repository, 'dump', '--host', 'confirmed', 'latest', '/managers.backup'];
      return lab.exec('h1', ['bash', '-c', 'set -o pipefail; "$@" | sed -n 2p', 'bash', ...dump]);
    };
    const hasBackup = (target: string): Promise<unknown> =>
      until(`${target} has a backup of the managers`, async () =>
        new RegExp(`^_managers +${target} .* ok$`, 'm').test(await cluster.swarm('volume', 'backups')),
      );
    await hasBackup('vault');
    assert.ok((await fetch(password, password)).stdout.includes(id));
    assert.match(
      await status(),
      /in vault are open to workers.*"swarm backup-target create --managers-schedule @yearly/,
    );

    const own = folder(t)('password', 'another long password');
    await cluster.swarm('backup-target', ...create, own, 'managers', dirname(own));
    await hasBackup('managers');
    assert.match(await status(), /"swarm backup-target update --managers-schedule '' vault"/);
    await cluster.swarm('backup-target', 'update', '--managers-schedule', '', 'vault');
    const [, left = ''] = /Delete the old backups in the target's folder (\S+)\. Then run/.exec(await status()) ?? [];
    assert.equal(left, join(id, '_managers'));
    await lab.must('h1', ['rm', '-r', join(dirname(password), left)]);
    await db.follow(await status(), 'backup-target check');
    assert.doesNotMatch(await status(), /managers' backups/);
    assert.match(await cluster.swarm('volume', 'backups', '--target', 'vault'), /shop_db/);

    const since = (await lab.must('h2', ['date', '+%s.%N'])).trim();
    await cluster.trySwarm('volume', 'backups', '--target', 'managers', db.name);
    const onWorker = await cluster.trySwarm('backup-target', 'check', '--node', 'h2', 'managers');
    const events = 'docker events --since "$1" --until "$(date +%s.%N)" --filter label=com.docker.swarm.backup';
    assert.equal(await lab.must('h2', ['sh', '-c', events, 'sh', since]), '');
    assert.match(onWorker.stderr, /the worker h2 does not get its password/);
    const again = await cluster.trySwarm('backup-target', 'update', '--managers-schedule', '@daily', 'vault');
    assert.match(again.stderr, /a password that workers already know/);
    assert.match((await fetch(own, password)).stderr, /wrong password/);
    assert.ok((await fetch(own, own)).stdout.includes(id));
  });

  await chapter('the old backup of the managers is restored, and the task returns to its data', async () => {
    const ids = cluster.tasks(db.name).map(({ id }) => id);
    await lab.kill('h1', 'swarmd');
    await lab.must('h1', ['rm', '-r', '/var/lib/swarm']);
    await cluster.swarm('manager', 'restore', '--advertise-addr', cluster.address('h1'), managers);
    for (const { id, manager_status, description } of cluster.nodes)
      if (description?.hostname === 'h1' && !manager_status) await cluster.swarm('node', 'rm', '--force', id);
    await cluster.until('a new task runs', () => cluster.running(db.name).some(({ id }) => !ids.includes(id)));
    await db.hasAllOn('h2');
  });

  await chapter('the old backup of the volume is restored', async () => {
    await cluster.swarm('volume', 'restore', '--yes', '--target', 'vault', db.name);
    await db.runsOn('h2');
    const missing = await db.missingOn('h2');
    assert.ok(missing.length > 0 && !missing.some((id) => backedUp.includes(id)));
  });
});
