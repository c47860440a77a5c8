// Tier: rest
/** A site with uploads, whose two replicas mount one volume, as under Compose. */
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import test from 'node:test';
import { assertEvery } from '../../../lib/testing/every.js';
import { loadImage } from '../../images/load.js';
import { resticImage } from '../../images/restic.js';
import { until } from '../../lab/run.js';
import { Load, PATIENT } from '../../load/load.js';
import { describe } from '../../load/report.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';

const HOSTS = ['h1', 'h2', 'h3'];
const FILES = '/var/lib/docker/volumes/blog_site/_data';
const BACKUP = 'x-backup: { to: vault, method: live }';

const stack = (keys: string, version = 1): string => `
services:
  web:
    image: busybox
    pull_policy: never
    init: true
    command: httpd -f -p 80 -h /www
    environment: { VERSION: ${version} }
    ports: ['8000:80']
    volumes: ['site:/www']
    healthcheck: { test: 'netstat -ltn | grep -q :80', interval: 2s, retries: 15 }
    deploy:
      replicas: 2
      placement: { constraints: [node.role == worker] }
      update_config: { order: start-first, monitor: 100ms }
volumes:
  site: { ${keys} }`;

test('replicas that share a volume', async (t) => {
  const restic = await available(t, resticImage());
  if (restic === undefined) return;
  const cluster = await Cluster.up(t, 3);
  const { lab } = cluster;
  const [write, chapter] = [folder(t), chapters(t)];
  const password = write('password', 'a long password');
  await loadImage(lab, restic);
  await cluster.swarm('backup-target', 'create', '--password-file', password, 'vault', dirname(password));
  await cluster.swarm('update', '--default-backups=false');

  const url = `http://${cluster.address('h1')}:8000/photo`;
  const deploy = async (text: string): Promise<string> => {
    const { code, stdout, stderr } = await cluster.trySwarm('stack', 'deploy', '-c', write('blog.yml', text), 'blog');
    assert.equal(code, 0, stdout + stderr);
    return stdout + stderr;
  };
  const replicasOn = async (host: string): Promise<string[]> =>
    (await cluster.containers(host, 'blog_web')).flatMap(({ id, running }) => (running ? id : []));
  const runsOn = (host: string, up = HOSTS): Promise<void> =>
    until(`two replicas serve on ${host}, and no other runs`, async () => {
      const counts = await Promise.all(up.map(async (each) => (await replicasOn(each)).length));
      const isThere = counts.every((count, at) => count === (up[at] === host ? 2 : 0));
      return isThere && cluster.running('blog_web').length === 2;
    });
  const upload = async (host: string, text: string): Promise<void> => {
    const [container = ''] = await replicasOn(host);
    await lab.must(host, ['docker', 'exec', container, 'sh', '-c', `echo ${text} > /www/photo`]);
  };
  /** Returns what several visitors get. */
  const visits = async (): Promise<string[]> => {
    const script = `for n in 1 2 3 4 5 6; do curl --silent --fail ${url} || echo failed; done | sort -u`;
    return (await lab.must('h1', ['sh', '-c', script])).trim().split('\n');
  };
  const allGet = (text: string): Promise<void> =>
    until(`all visitors get "${text}"`, async () => (await visits()).join() === text);

  await chapter('with x-shared: false, each replica has its own files', async () => {
    await deploy(stack(`x-shared: false, ${BACKUP}`));
    await upload('h2', 'first');
    await upload('h3', 'second');
    assert.deepEqual(await visits(), ['first', 'second']);
    await cluster.swarm('volume', 'backup', 'h3:blog_site');
  });

  await chapter('with x-shared: true, the replica on the true copy goes on, and the other copy is kept', async () => {
    const [staying] = await replicasOn('h2');
    const said = await deploy(stack(`x-shared: true, ${BACKUP}`));
    assert.match(said, /all tasks will use the copy on h2\. .* The files on h3 are kept/);
    await runsOn('h2');
    assert.ok((await replicasOn('h2')).includes(staying ?? ''));
    await allGet('first');
    assert.equal(await lab.must('h3', ['cat', `${FILES}/photo`]), 'second\n');
    assert.match((await cluster.trySwarm('status')).stdout, /blog_site is split/);
  });

  await chapter('the other copy can be chosen, and brings its backups', async () => {
    await cluster.swarm('volume', 'use', 'blog_site', 'h3');
    await runsOn('h3');
    await allGet('second');
    assert.equal(await cluster.swarm('volume', 'backups', '--format', '{{.Node}}', 'blog_site'), 'h3\n');
  });

  await chapter('an update with start-first loses no request', async () => {
    const load = await Load.start(lab, 'h1', { url, ...PATIENT, rate: 50 });
    const before = await replicasOn('h3');
    await load.answers(50);
    await deploy(stack(`x-shared: true, ${BACKUP}`, 2));
    await runsOn('h3');
    await load.answers(50);
    const counted = await load.stop();
    assert.equal(counted.failed, 0, describe(counted));
    assertEvery(await replicasOn('h3'), (id) => !before.includes(id));
  });

  await chapter('a drain takes the volume and both replicas along', async () => {
    await cluster.swarm('node', 'update', '--availability', 'drain', '--move-volumes', '--wait', 'h3');
    await runsOn('h2');
    await allGet('second');
    await cluster.swarm('node', 'update', '--availability', 'active', 'h3');
  });

  await chapter('both replicas wait for a lost node, and start on the restored backup', async () => {
    await upload('h2', 'third');
    await cluster.swarm('volume', 'backup', 'blog_site');
    await lab.powerOff('h2');
    await cluster.until('h2 is down', () => cluster.node('h2').status.state === 'down');
    assert.deepEqual(await replicasOn('h3'), []);
    await cluster.swarm('volume', 'restore', '--yes', 'blog_site');
    await runsOn('h3', ['h1', 'h3']);
    await allGet('third');
  });
});
