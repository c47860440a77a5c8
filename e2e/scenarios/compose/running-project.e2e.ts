// Tier: rest
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { composeIn } from '../../lab/compose.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';

test('a plan notices the project of the real Docker Compose on another node', async (t) => {
  const cluster = await Cluster.up(t, 2);
  const compose = await available(t, composeIn(cluster.lab));
  if (!compose) return;
  const chapter = chapters(t);
  const write = folder(t);
  const project = join(dirname(write('empty')), 'Photos-App.');
  mkdirSync(project);
  await cluster.lab.must('h2', ['mkdir', '-p', '/var/lib/docker/uploads']);
  write(
    'Photos-App./compose.yaml',
    'services:',
    '  web:',
    '    image: busybox',
    '    command: [sleep, "1000000"]',
    '    stop_signal: SIGKILL',
    '    ports: ["8080:80"]',
    '    volumes: [db:/db, /var/lib/docker/uploads:/uploads]',
    'volumes: { db: {} }',
  );
  const stack = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await cluster.lab.exec('h1', ['env', '-C', project, 'swarm', 'stack', ...args]);
    assert.equal(code, 0, stderr);
    return stdout + stderr;
  };
  const otherName =
    /photos_db empty, but the Compose project photos-app on h2 has photos-app_db\..* under the name photos-app, or give the volume db "name: photos-app_db"/;

  await chapter('while it runs, a deploy is refused, and says to take it down first', async () => {
    await compose('h2', project, 'up', '--detach');
    await compose('h2', project, 'exec', '-T', 'web', 'sh', '-c', 'echo holiday > /db/album');
    const plan = await stack('plan');
    const shared = 'the volume photos-app_db, the folder /var/lib/docker/uploads, the port 8080/tcp';
    assert.ok(plan.includes(`on h2, which also uses ${shared}. First run "docker compose down" in ${project} `), plan);
    await assert.rejects(stack('deploy'), /--accept compose-running/);
    assert.match(await stack('plan', 'photos'), otherName);
  });

  await chapter('when it is down, a deploy under a similar name asks', async () => {
    await compose('h2', project, 'down');
    const plan = await stack('plan', 'photos');
    assert.match(plan, otherName);
    assert.doesNotMatch(plan, /still runs/);
    await assert.rejects(stack('deploy', 'photos'), /--accept empty-data=/);
  });

  await chapter("under the folder's name, the stack takes over the data", async () => {
    assert.match(await stack('deploy'), /takes over the volume photos-app_db of the Compose project photos-app on h2/);
    assert.equal(await cluster.swarm('exec', 'photos-app_web', 'cat', '/db/album'), 'holiday\n');
    assert.doesNotMatch(await stack('deploy'), /Compose/);
  });
});
