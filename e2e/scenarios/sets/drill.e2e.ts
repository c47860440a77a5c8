// Tier: rest
/** Three clusters share one target: production, a spare one for a drill, and the one after production's loss. */
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { listFixtures, unpackFiles } from '../../../manager/testing/fixtures.js';
import { Cluster } from '../cluster.js';
import { clusterWith } from '../data/postgres-stack.js';
import { folder } from '../folder.js';
import { clusterIdOf, Vault } from './vault.js';

test("backup sets: after a drill, a real restore does not take the drill's old data", async (t) => {
  const production = await clusterWith(t, [], () => Cluster.up(t, 3, 1));
  if (!production) return;
  const { lab } = production;
  const vault = new Vault(t);
  const clusterOn = async (host: string) => {
    const cluster = { swarm: (...args: string[]) => lab.swarm(host, args) };
    await lab.startSwarmd(host);
    await cluster.swarm('init', '--advertise-addr', lab.address(host), '--dispatcher-heartbeat', '30s');
    await vault.addAsOnlyTarget(cluster);
    return cluster;
  };
  await production.waitLongForNodes();
  await vault.addAsOnlyTarget(production);
  const app = {
    image: 'busybox',
    init: true,
    command: 'sleep 1d',
    volumes: ['data:/data'],
    deploy: { update_config: { monitor: '1s' } },
  };
  const stack = { 'x-backup': { to: 'vault', schedule: '@never' }, services: { app }, volumes: { data: {} } };
  await production.swarm(
    'stack',
    'deploy',
    '--resolve-image',
    'never',
    '-c',
    folder(t)('s.yml', JSON.stringify(stack)),
    's',
  );
  const record = async (month: string) => {
    await production.swarm('exec', 's_app', 'sh', '-c', `echo ${month} >>/data/ledger`);
    await production.swarm('stack', 'backup', 's');
  };

  await record('january');
  const [spare, next, id] = await Promise.all([clusterOn('h2'), clusterOn('h3'), clusterIdOf(production)]);
  await spare.swarm('stack', 'restore', 's');
  await record('february');
  await lab.powerOff('h1');
  await spare.swarm('stack', 'backup', 's');

  const refused = await lab.exec('h3', ['swarm', 'stack', 'restore', 's']);
  assert.equal(refused.code, 1);
  assert.match(refused.stderr, new RegExp(`--cluster ${id} .* or --cluster .*restored from ${id} as of `));
  await next.swarm('stack', 'restore', '--cluster', id, 's');
  assert.equal(await next.swarm('exec', 's_app', 'cat', '/data/ledger'), 'january\nfebruary\n');

  for (const { commit, target, written_at } of listFixtures()) {
    if (!target) continue;
    await t.test(`restic restores the set that ${commit} has stored`, async () => {
      const [name, write] = [`old${commit}`, folder(t)];
      const password = write('password', target.password);
      const address = join(dirname(password), 'target');
      unpackFiles(target.files, address);
      const keys = ['--password-file', password, '--recovery-key-file', write('key', target.recovery_key)];
      await next.swarm('backup-target', 'create', ...keys, name, address);
      await next.swarm('stack', 'restore', '--target', name, '--as', name, 'shop');
      const run = (service: string, script: string) => next.swarm('exec', `${name}_${service}`, 'sh', '-c', script);
      const writtenAt = Math.ceil(Date.parse(written_at) / 1000);
      const sources = { orders: 'orders', uploads: 'uploads', notes: './notes' };
      // A task writes its note if that is missing, so only the file's time shows that it is from the set.
      for (const [service, source] of Object.entries(sources))
        assert.equal(
          await run(service, `[ $(stat -c %Y /data/note) -lt ${writtenAt} ] && cat /data/note`),
          `written to ${source}\n`,
        );
      assert.equal(
        await run('web.1', 'echo $GREETING $DB_PASSWORD; cat /site/index.html /run/secrets/key /settings'),
        'hello not a real password\nopen\nnot a real key\ndebug=no\n',
      );
    });
  }
});
