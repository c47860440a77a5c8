// Tier: rest
// Runs: alone
/** Backups, a followed branch and restarts, on a stock Debian 13 with its own kernel. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { packageWith } from '../../lab/packages.js';
import { startMachines } from '../../vm/installation.js';
import { Journal, matchDaemonWarnings } from '../../vm/journal.js';
import { COMPOSE, installByReadme } from '../../vm/readme.js';
import { SECRET, Shop } from '../../vm/shop.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';

/**
 * An emulated processor needs longer than the default limit of a freeze. With the same schedule, the two volumes would
 * share each backup, and so its stop.
 */
const BACKED_UP = COMPOSE.replace(
  '{ frozen: {}, stopped: {} }',
  `
  frozen: { x-backup: { to: vault, method: freeze, max_freeze: 10s } }
  stopped: { x-backup: { to: vault, method: stop, schedule: '@yearly' } }`,
);

/** Makes a repository on the server itself. The step of its build waits for a file. */
const MAKE_REPOSITORY = `mkdir /srv/posts; echo hello >/srv/posts/first
git init -q -b main /srv/blog; cd /srv/blog
printf '%s\\n' 'FROM busybox' 'RUN until test -e /go-on; do sleep 2; done' >Dockerfile
echo 'services: {app: {build: {context: ., network: none}, command: sleep 1d, init: true, network_mode: none,
  volumes: [/srv/posts:/posts:ro]}}' >compose.yaml
git add .; git -c user.name=Ana -c user.email=ana@example.com commit -q -m 'Open the blog'`;

/** Prints the limits of that step, and lets it end. BuildKit runs it below a cgroup that it cannot see. */
const READ_BUILD_LIMITS = `until pid=$(pgrep -of '^/bin/sh -c until test -e /go-on'); do sleep 2; done
cd "/sys/fs/cgroup/$(cut -d/ -f2 /proc/$pid/cgroup)"; cat cpu.weight memory.max; touch /proc/$pid/root/go-on`;

/** The cause in these warnings varies: a stopping engine refuses a request, resets its connection, or is gone. */
const ENGINE_IS_AWAY = [
  /^node: .*cannot reach the container engine/,
  matchDaemonWarnings('the engine is gone', 'the engine does not answer', 'session ended', 'node is down'),
  matchDaemonWarnings('cannot list', 'cannot apply some networks yet', 'repaired network settings'),
  matchDaemonWarnings('the proxy has a problem', 'cannot cache an image', 'a manager may lack the images'),
  matchDaemonWarnings('[a-z]+ failed; trying again', 'failed; will be tried again'),
];

test('operation: on a real kernel, under systemd, a site is backed up and survives restarts', async (t) => {
  const installation = await available(t, startMachines(t, 1, packageWith()));
  if (!installation) return;
  const { user } = installation;
  const machine = installation.machines[0]!;
  const [shop, journal, chapter] = [new Shop(user), await Journal.open(machine), chapters(t)];

  await chapter("the README's commands lead to a site", () => installByReadme(user, shop));

  await chapter('with no target, a set is stored on the host, and restored', async () => {
    // An emulated freeze may outlast the default limit, which only a target's settings can raise.
    await shop.swarm('stack stop shop');
    const said = await shop.swarm('stack backup shop');
    const set = /(?:stored|nothing has changed since) the backup set (\w+)/.exec(said)?.[1] ?? assert.fail(said);
    assert.match(await shop.swarm('status || :'), /everything \(backup on the same host\): .*shop_stopped/);
    await shop.swarm('stack start shop');
    await shop.swarm(`exec shop_web sh -c 'echo damaged >/stopped/notes'`);
    assert.deepEqual(await shop.awaitNotes('h1', 'stopped'), ['damaged']);
    // A later default set may have the damage.
    await shop.swarm(`stack restore --yes --set ${set} shop`);
    await shop.swarm('stack start shop');
    assert.deepEqual(await shop.awaitNotes('h1', 'stopped'), ['one']);
    await journal.collect();
  });

  await chapter('a backup by freeze keeps the container, and a restore returns its data', async () => {
    await machine.run('mkdir /srv/backups');
    await user.type('echo "a long password" >vault.password');
    await shop.swarm('backup-target create --password-file vault.password vault /srv/backups');
    await shop.write(BACKED_UP);
    await shop.swarm('stack deploy --build shop');
    await shop.visit('h1', 'frozen', 'before');
    const findContainer = () => machine.run('docker ps -q -f name=shop_web');
    const container = await findContainer();
    assert.match(await shop.swarm('volume backup shop_frozen'), /stored the backup/);
    assert.equal(await findContainer(), container);
    assert.deepEqual(await shop.visit('h1', 'frozen', 'after'), ['before', 'after']);
    await shop.swarm('volume restore --yes --target vault shop_frozen');
    assert.deepEqual(await shop.awaitNotes('h1', 'frozen'), ['before']);
  });

  await chapter('restic alone reads a backup by stop', async () => {
    assert.match(await shop.swarm('volume backup shop_stopped'), /stored the backup .* stopped for/);
    const flags =
      '--rm --network none -e RESTIC_PASSWORD="a long password" -v "$(echo /srv/backups/*/shop_stopped):/r"';
    const dump = `docker run ${flags} $(docker images -q restic/restic) -q -r /r dump latest /data/notes`;
    assert.equal(await machine.run(dump), 'one\n');
    assert.deepEqual(await shop.awaitNotes('h1', 'stopped'), ['one']);
    await journal.collect();
  });

  await chapter(
    'swarmd fetches a followed branch with the git that init has installed, limits its build, and mounts its share',
    async () => {
      await machine.run(MAKE_REPOSITORY);
      await shop.swarm('image push busybox');
      // After a refused commit, this would wait for the build, which waits for the test.
      await shop.swarm('stack share blog path:/srv/posts:ro');
      const setup = await shop.swarm('stack follow blog root@127.0.0.1:/srv/blog --interval 1h');
      await machine.run('cat >>/root/.ssh/authorized_keys', `\n${/^ssh-ed25519 .*/m.exec(setup)?.[0]}\n`);
      const [result, limits] = await Promise.all([
        shop.swarm('stack follow blog --now'),
        machine.run(READ_BUILD_LIMITS),
      ]);
      assert.match(result, /"Open the blog" by Ana is deployed as revision 1/);
      assert.match(limits, /^1\n\d+\n$/);
      assert.equal(await shop.swarm('exec blog_app cat /posts/first'), 'hello\n');
      await shop.swarm('stack rm --yes --purge blog');
      await journal.collect();
    },
  );

  await chapter('the site returns after a restart of the engine', async () => {
    await machine.run('systemctl restart docker');
    assert.deepEqual(await shop.awaitNotes('h1', 'frozen'), ['before']);
    await journal.collect(...ENGINE_IS_AWAY);
  });

  await chapter('the site returns after a reboot, with its data, its secret and its logs', async () => {
    await shop.visit('h1', 'frozen', 'last');
    await machine.awaitReboot(() => shop.swarm('node reboot --yes h1'));
    assert.deepEqual(await shop.awaitNotes('h1', 'frozen'), ['before', 'last']);
    assert.equal(await shop.swarm('exec shop_web cat /run/secrets/key'), SECRET);
    assert.match(await shop.swarm('logs shop_web'), /(started by the config[^]*){2}/);
    await journal.collect(...ENGINE_IS_AWAY);
  });

  await t.test('the journal has no unexpected warning', () => assert.deepEqual(journal.unexpected, []));
});
