// Tier: promises
// Software: current
// Promise: Work from a laptop or a pipeline
// Failure: the daemon of a new package ends at its start
/** `swarm upgrade` from a laptop, for a manager and a worker that run the package of the last release. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { BARE_PATH, makeBare } from '../../lab/bare.js';
import { Lab } from '../../lab/lab.js';
import { ownBuild, packageOf, packageThat } from '../../lab/packages.js';
import { PREVIOUS_RELEASE as release } from '../../lab/release.js';
import { until } from '../../lab/run.js';
import { LabSsh, SSH_HOME } from '../../lab/ssh.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { assertShownIn } from '../printed.js';
import { ServiceUnderLoad } from '../under-load.js';
import { PinnedStack } from './pinned-stack.js';

const NODES = ['h1', 'h2'];
const LAPTOP = 'h3';
const RATE = 20;
/** Enough for a busy machine. */
const UPGRADE = ['swarm', '-H', 'ssh://root@h1', 'upgrade', '--yes', '--timeout', '5m'];

const NOTES_FOLDER = '/var/lib/notes';
const NOTES_PLACEMENT = 'deploy: { placement: { constraints: [node.role==worker] } }';
const STACK = `
services:
  app:
    image: busybox
    pull_policy: never
    command: sh -c 'cp /run/secrets/key /data/key-$$RELEASE && exec httpd -f -h /data'
    stop_signal: SIGKILL
    environment: [RELEASE=1]
    secrets: [key]
    configs: [motd]
    volumes: ['data:/data']
    deploy: { placement: { constraints: [node.hostname==h2] }, update_config: { order: start-first } }
  notes:
    image: busybox
    pull_policy: never
    command: sh -c 'touch /notes/$$RELEASE && exec sleep 1d'
    stop_signal: SIGKILL
    environment: [RELEASE=1]
    volumes: ['notes:/notes']
    ${NOTES_PLACEMENT}
secrets: { key: { file: key } }
configs: { motd: { file: motd } }
volumes:
  data: {}
  notes: { driver_opts: { type: none, o: bind, device: ${NOTES_FOLDER} } }
`;

/** A plain bind mount of /run also shows the files that a mount below it hides. */
const LIST_TASK_FILES = 'mount --bind /run /mnt && find /run/swarm/tasks /mnt/swarm/tasks -type f';

test('upgrade: a laptop upgrades a cluster of the last release, and no request fails', async (t) => {
  const old = await available(t, packageOf(release.commit));
  if (old === undefined) return;
  const build = await ownBuild();
  const lab = await Lab.up({ name: `laptop-upgrade-${process.pid}`, hosts: 3, owned: true });
  t.after(() => lab.down());
  const ssh = await LabSsh.of(lab);
  for (const host of NODES) await makeBare(lab, host);
  for (const host of NODES) await ssh.serve(host, { path: BARE_PATH });
  const env = await ssh.client(LAPTOP);
  const asRoot = (host: string, argv: readonly string[], input?: Buffer): Promise<string> =>
    lab.must(host, ['env', '-i', '-C', SSH_HOME, `HOME=${SSH_HOME}`, `PATH=${BARE_PATH}`, ...argv], { input });
  const install = ['sh', '-c', 'cat >p.tgz && npm install --global --offline --no-audit ./p.tgz'];
  await Promise.all(NODES.map((host) => asRoot(host, install, old)));
  await asRoot('h1', ['swarm', 'init', '--advertise-addr', lab.address('h1')]);
  const cluster = await Cluster.open(t, lab.name);
  await cluster.waitLongForNodes();
  // Neither is the default, and the upgrade must keep both.
  await cluster.swarm('update', '--encryption', 'on', '--default-backups=false');
  await asRoot('h2', ['swarm', 'join', '--token', await cluster.token(), `${lab.address('h1')}:2377`]);
  await cluster.until(
    'both are ready',
    () => cluster.nodes.filter(({ status }) => status.state === 'ready').length === 2,
  );
  const chapter = chapters(t);

  await chapter('a node of this version joins the managers of the last release, and runs their tasks', async () => {
    await lab.startSwarmd(LAPTOP);
    await cluster.join(LAPTOP, await cluster.token());
    const flags = ['--name', 'guest', '--constraint', `node.hostname==${LAPTOP}`, '--stop-signal', 'KILL'];
    await cluster.swarm('service', 'create', ...flags, 'busybox', 'sleep', '1d');
    await cluster.swarm('service', 'rm', 'guest');
    await lab.swarm(LAPTOP, ['leave']);
    await lab.kill(LAPTOP, 'swarmd', 'SIGTERM');
    await cluster.swarm('node', 'rm', '--force', LAPTOP);
  });

  await loadProbeImage(lab, NODES);
  const web = await ServiceUnderLoad.create(cluster, LAPTOP, ['--mode', 'global'], RATE);
  const write = folder(t);
  write('key', 'the key');
  write('motd', 'the config');
  const deploy = (stack: string) => cluster.swarm('stack', 'deploy', '-c', write('stack.yml', stack), 'shop');
  for (const host of NODES) await lab.must(host, ['mkdir', NOTES_FOLDER]);
  await deploy(STACK);
  const pinned = await PinnedStack.deploy(t, cluster, 'h2', 'h1');

  const containers = () => Promise.all(NODES.map((host) => cluster.containers(host)));
  const atFirst = await containers();
  assert.equal(atFirst.flat().length, 11);
  const allRun = async (version: string): Promise<void> => {
    await cluster.until(`all nodes are ready with ${version}`, () =>
      cluster.nodes.every(
        ({ status, description }) => status.state === 'ready' && description?.swarm_version.startsWith(version),
      ),
    );
    assert.deepEqual(await containers(), atFirst);
  };
  const oldTask = must(cluster.running('shop_app')[0], 'the task of the app').id;
  const hasOldFiles = async (): Promise<boolean> =>
    (await lab.must('h2', ['unshare', '--mount', 'sh', '-c', LIST_TASK_FILES])).includes(oldTask);

  await chapter('a package whose daemon ends is taken back', async () => {
    const input = await packageThat(build, `throw new Error('the daemon is broken');`);
    await lab.must(LAPTOP, ['sh', '-c', 'cat >/run/p.tgz'], { input });
    const { code, stderr } = await lab.exec(LAPTOP, [...UPGRADE, '/run/p.tgz'], { env, input: '' });
    assert.equal(code, 1, stderr);
    assert.match(stderr, new RegExp(`the daemon is broken[^]*back on ${release.version}.*, and healthy`));
    await allRun(release.version);
  });

  await chapter('all nodes get the version of the laptop', async () => {
    await web.during('the upgrade', async () => {
      const output = await lab.must(LAPTOP, ['sh', '-c', `${UPGRADE.join(' ')} 2>&1`], { env, input: '' });
      assert.match(output, /All nodes run/);
      assertShownIn('upgrades.md', '# Upgrades', output);
      await allRun(build);
      assert.match(await cluster.swarm('info'), new RegExp(`Feature Level: ${FEATURE_LEVEL}`));
      assert.match(await cluster.swarm('info'), /Encryption: on\b/);
    });
    t.diagnostic(`${web.answered} requests were answered`);
  });

  await chapter('temporary files and logs pin no more services, and no volume is deleted', async () => {
    await pinned.awaitRelease();
    await allRun(build);
    await pinned.assertDataIsWhole();
  });

  await chapter('the record of the data still refuses a mistyped volume', async () => {
    const mistyped = STACK.replace("'data:/data'", "'dta:/data'").replace('data: {}', 'dta: {}');
    await assert.rejects(deploy(mistyped), /shop_data[^]*--accept empty-data=/);
    await allRun(build);
  });

  await chapter(
    'a new task can execute its config, and an old one keeps its files, also through a restart',
    async () => {
      await cluster.swarm('config', 'create', 'script', write('script', '#!/bin/sh\necho executed'));
      const flags = [
        '--config',
        'source=script,mode=0755',
        '--constraint',
        'node.hostname==h2',
        '--stop-signal',
        'KILL',
      ];
      await cluster.swarm('service', 'create', '--name', 'tool', ...flags, 'busybox', 'sleep', '1d');
      const assertFilesWork = async (): Promise<void> => {
        assert.equal(await cluster.swarm('exec', 'tool', 'sh', '-c', '/script'), 'executed\n');
        assert.equal(
          await cluster.swarm('exec', 'shop_app', 'cat', '/run/secrets/key', '/motd'),
          'the key\nthe config\n',
        );
        assert.ok(await hasOldFiles());
      };
      await assertFilesWork();
      await asRoot('h2', ['swarm', 'restart-daemon']);
      await until('h2 is back', async () => (await cluster.trySwarm('exec', 'tool', 'true')).code === 0);
      await assertFilesWork();
      await cluster.swarm('service', 'rm', 'tool');
      await until('its container is gone', async () => (await cluster.containers('h2', 'tool')).length === 0);
    },
  );

  await chapter('an unchanged deploy replaces nothing, and a changed one keeps the data and the secret', async () => {
    assert.match(await deploy(STACK), /^(Unchanged service .*\n){2}$/);
    await allRun(build);
    // Without its constraint, only its bind volume keeps the service from h1, which has fewer tasks.
    await deploy(STACK.replaceAll('RELEASE=1', 'RELEASE=2').replace(NOTES_PLACEMENT, ''));
    assert.equal(await cluster.swarm('exec', 'shop_notes', 'ls', '/notes'), '1\n2\n');
    const files = await cluster.swarm('exec', 'shop_app', 'wget', '-qO-', 'http://app/key-1', 'http://app/key-2');
    assert.equal(files, 'the key\nthe key\n');
    await until('the files of the replaced task are gone', async () => !(await hasOldFiles()));
  });

  await chapter('a drain moves what only a cache or logs had pinned, and real data stays whole', async () => {
    await pinned.drain();
    await pinned.assertDataIsWhole();
  });
});
