// Tier: promises
// Promise: Upgrade an app, and go back
// Failure: the new version is broken, and the leader dies between the backup and the upgrade
/** The guide "Upgrade an app", with two releases of Gitea and no backup target. The swarm begins with one host. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import test from 'node:test';
import { GITEA_VERSIONS, giteaImage } from '../../images/gitea.js';
import { haproxyImage } from '../../images/haproxy.js';
import { Registry } from '../../lab/registry.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { clusterWith } from '../data/postgres-stack.js';
import { assertShownIn, printedIn } from '../printed.js';
import { GiteaStack, GUIDE, SITE, UNHELD_PATH } from './gitea.js';

const [OLD, NEW] = GITEA_VERSIONS;
const COPY = 'git-rehearsal_app';

/** Leaves a database that no version can open. */
const BROKEN = `echo "Migrating table issue"; echo damaged > /data/data/gitea.db; rm -f /data/data/gitea.db-*
echo "Migration failed: no such column: issue.pin_order"; exit 1`;
/** Fails only after the time for which an update monitors a running task. */
const BROKEN_LATE = `sleep 12; ${BROKEN}`;
/** As impatient as the checks of many published images: a start may take about six seconds. */
const HEALTH_CHECK = { test: ['CMD', 'wget', '-qO-', '127.0.0.1:3000/api/healthz'], interval: '2s', retries: 3 };
/** Converts until the scenario lets it finish, and cannot resume. */
const SLOW = `test -e /data/converted && exit; test ! -e /data/converting; touch /data/converting
echo "Migrating table action"; until test -e /tmp/finish; do sleep 1; done; mv /data/converting /data/converted`;

test('an app is rehearsed, upgraded and taken back', async (t) => {
  const images = await available(
    t,
    Promise.all([
      ...GITEA_VERSIONS.map((version) => giteaImage(`gitea/gitea:${version}`, version)),
      giteaImage('gitea/gitea:broken', NEW, BROKEN),
      giteaImage('gitea/gitea:broken-late', NEW, BROKEN_LATE),
      giteaImage('gitea/gitea:slow', NEW, SLOW),
    ]),
  );
  const cluster = images && (await clusterWith(t, [haproxyImage()], () => Cluster.up(t, 3, 1)));
  if (!cluster) return;
  const { lab } = cluster;
  const registry = await Registry.start(lab, 'h1', { login: false });
  const [git, chapter] = [new GiteaStack(t, cluster, registry), chapters(t)];
  const rehearse = printedIn(GUIDE, '## Rehearse and upgrade');
  const restore = (set: string) =>
    git.type(printedIn(GUIDE, 'in place of `ID`:').replace('--set ID', `--yes --set ${set}`));
  const findContainer = async () => (await cluster.containers('h1', 'git_app')).find(({ running }) => running);
  const copyRuns = () => cluster.services.some(({ spec }) => spec.name === COPY) && cluster.running(COPY).length > 0;
  await Promise.all([registry.add(images), cluster.waitLongForNodes()]);
  git.setTag(OLD);
  await git.type('swarm stack deploy git');
  await git.createOrganization();

  await chapter('the rehearsal stops a version without a check that fails late, and no request fails', async () => {
    git.setTag('broken-late');
    const written = await git.whileWriting(async () => {
      const output = await git.type(rehearse, 1);
      assert.match(output, /no such column/);
      assertShownIn(GUIDE, '### If the rehearsal fails', output);
    });
    assert.deepEqual([await git.readVersion(), await git.listMissing(written)], [OLD, []]);
    assert.match(await git.type(`swarm service logs --since 1d ${COPY}`), /no such column/);
    await git.untilCopyIsGone();
  });

  let beforeUpgrade: string[] = [];
  let upgradeSet = '';
  await chapter('a good version is rehearsed, and then deployed', async () => {
    git.setTag(NEW);
    const noteWrites = async (): Promise<void> => {
      await cluster.until('the copy runs', copyRuns);
      await cluster.until('the copy stops', () => !copyRuns());
      beforeUpgrade = [...git.confirmed];
    };
    await git.whileWriting(async () => {
      const [output] = await Promise.all([git.type(rehearse), noteWrites()]);
      assertShownIn(GUIDE, '## Rehearse and upgrade', output);
      upgradeSet = /Stored the backup set (\w+)/.exec(output)?.[1] ?? assert.fail(output);
    });
    assert.deepEqual([await git.readVersion(), await git.listMissing(git.confirmed)], [NEW, []]);
    await git.untilCopyIsGone();
  });

  await chapter('a rollback and the old tag ask first, and name the way back', async () => {
    const running = await findContainer();
    git.setTag(OLD);
    for (const command of ['stack rollback git', 'service rollback git_app', 'stack deploy git']) {
      const refusal = await git.type(`swarm ${command}`, 1);
      assertShownIn(GUIDE, '### If you roll back', refusal);
      assert.ok(refusal.includes(`--set ${upgradeSet}`), refusal);
    }
    const viaDocker = await git.type('docker -H unix:///run/swarm/docker.sock service rollback git_app', 1);
    assert.match(viaDocker, /--accept earlier-image/);
    assert.equal((await findContainer())?.id, running?.id);
    git.setTag(NEW);
  });

  await chapter('the way back has the old version, and what was written during the rehearsal', async () => {
    await restore(upgradeSet);
    const afterUpgrade = git.confirmed.slice(-1);
    assert.equal(await git.readVersion(), OLD);
    assert.deepEqual(await git.listMissing([...beforeUpgrade, ...afterUpgrade]), afterUpgrade);
  });

  await chapter('the command and the leader are killed between the set and the upgrade', async () => {
    const token = await cluster.token('manager');
    // Only one engine needs the images of Gitea.
    for (const host of ['h2', 'h3']) {
      await lab.startSwarmd(host);
      await lab.swarm(host, ['join', '--availability', 'pause', '--token', token, `${cluster.address('h1')}:2377`]);
    }
    await cluster.agreed(['h1', 'h2', 'h3']);
    const written = await git.whileWriting(async () => {
      const command = lab.start('h1', git.toArgv(`echo $$ > /run/lab/deploy.pid; exec ${rehearse}`));
      const leader = await cluster.leader('h1');
      await cluster.until('the copy runs', copyRuns);
      const killed = lab.must('h1', ['sh', '-c', 'kill -9 "$(cat /run/lab/deploy.pid)"']);
      await Promise.all([killed, once(command, 'exit'), lab.kill(leader, 'swarmd')]);
      const other = leader === 'h2' ? 'h3' : 'h2';
      await until('another manager leads', async () => (await cluster.leader(other)) !== leader);
      await lab.startSwarmd(leader);
      const hasEnded = async () => !/applying|converging/.test(await git.type('swarm stack history git'));
      await until('the deploy has ended', hasEnded, { everyMs: 3000 });
    });
    assert.deepEqual([await git.readVersion(), await git.listMissing([...beforeUpgrade, ...written])], [NEW, []]);
    await git.untilCopyIsGone();
  });

  await chapter(
    'a slow conversion outlasts its health check and a requested rollback, behind the maintenance page',
    async () => {
      git.setTag('slow', { healthcheck: HEALTH_CHECK });
      const old = await findContainer();
      const command = lab.start('h1', git.toArgv('swarm stack deploy --rollback-on-failure git'));
      const exited = once(command, 'close');
      let output = '';
      command.stdout?.on('data', (data: Buffer) => (output += data.toString()));
      await until('the command shows the log', () => output.includes('Migrating table') || command.exitCode !== null);
      const { id } = (await findContainer()) ?? assert.fail(output);
      assert.notEqual(id, old?.id);
      const readHealth = async () => (await cluster.engine('h1').getContainer(id).inspect()).State.Health?.Status;
      await until('the engine calls it unhealthy', async () => (await readHealth()) === 'unhealthy');
      const { status, body } = await git.curl.get(SITE + UNHELD_PATH);
      assert.deepEqual([status, body.includes('down for maintenance')], [503, true]);
      assert.match(await git.type('swarm status || true'), /git_app\.1 has not been healthy yet/);
      await lab.must('h1', ['docker', 'exec', id, 'touch', '/tmp/finish']);
      // The deploy ends once it has seen enough answers.
      await git.whileWriting(async () => assert.deepEqual(await exited, [0, null], output));
      assertShownIn(GUIDE, '### If the first start is slow', output);
      assert.deepEqual([(await findContainer())?.id, await git.listMissing(beforeUpgrade)], [id, []]);
    },
  );

  await chapter('a failed upgrade is not rolled back, and the status offers the way back', async () => {
    const written = await git.whileWriting(() => Promise.resolve());
    git.setTag('broken');
    assert.match(await git.type('swarm stack deploy --rollback-on-failure git', 1), /The stack is not rolled back/);
    assert.match(cluster.service('git_app').spec.task_template.container_spec.image, /gitea:broken@/);
    const status = await git.type('swarm status || true');
    assertShownIn(GUIDE, '## Go back', status);
    await restore(/--set\s+(\w+)/.exec(status)?.[1] ?? assert.fail(status));
    assert.deepEqual(await git.listMissing([...beforeUpgrade, ...written]), []);
  });
});
