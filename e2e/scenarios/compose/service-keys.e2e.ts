// Tier: rest
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import test from 'node:test';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { checkMembersMeet } from './members.js';

const serve = (first: string): string => `[sh, -c, 'trap "exit 0" TERM; ${first} & sleep 100000 & wait']`;
const HTTPD = 'mkdir /www; hostname >/www/index.html; httpd -h /www';

test('compose: one-time services, health checks and braces mean what they mean to Compose', async (t) => {
  const cluster = await Cluster.up(t, 3, 1);
  const write = folder(t);
  const deploy = (api: string) =>
    cluster.trySwarm(
      ...['stack', 'deploy', 'app', '-c'],
      write(
        'compose.yml',
        'services:',
        '  setup:',
        '    image: busybox',
        `    command: [sh, -c, 'echo "$$FORMAT"']`,
        '    restart: "no"',
        '    environment: ["FORMAT={{ created_year }}/{{ title }}-{{.Task.Slot}}"]',
        '  api:',
        '    image: busybox',
        `    command: ${serve(api)}`,
        '    healthcheck: {test: "wget -qO- http://api/", interval: 500ms, retries: 10}',
        '    deploy: {replicas: 2, update_config: {order: start-first, failure_action: rollback, monitor: 1s}}',
        '  slow:',
        '    image: busybox',
        `    command: ${serve('sleep 15 && touch /tmp/up')}`,
        '    healthcheck: {test: test -f /tmp/up, interval: 500ms, retries: 2}',
        '  eager:',
        '    image: busybox',
        `    command: ${serve('sleep 1 && touch /tmp/up')}`,
        '    healthcheck: {test: test -f /tmp/up, interval: 1h, start_period: 1h, start_interval: 500ms}',
      ),
    );
  const chapter = chapters(t);

  await chapter('the deploy succeeds, and all is well', async () => {
    const { code, stdout, stderr } = await deploy(HTTPD);
    assert.equal(code, 0, stdout + stderr);
    assert.doesNotMatch(stderr, /Ignoring/);
    assert.match(await cluster.swarm('status'), /All is well/);
  });

  await chapter('the one-time service has run once, with the other program’s template as text', async () => {
    assert.equal((await cluster.containers('h1', 'app_setup')).length, 1);
    const printed = await cluster.swarm('service', 'logs', '--raw', 'app_setup');
    assert.equal(printed.trim(), '{{ created_year }}/{{ title }}-1');
    const json = await cluster.swarm('service', 'logs', '--format', 'json', 'app_setup');
    const { Service, Text } = JSON.parse(json) as Record<string, unknown>;
    assert.deepEqual([Service, Text], ['app_setup', printed.trim()]);
  });

  await chapter('the slow start has got a second try, and the first names start_period', async () => {
    const tries = await cluster.containers('h1', 'app_slow');
    assert.deepEqual(tries.map(({ running }) => running).sort(), [false, true]);
    assert.match(await cluster.swarm('service', 'ps', '--no-trunc', 'app_slow'), /never healthy.*set start_period/);
  });

  await chapter('a task that serves reaches all replicas by the name of its service', async () => {
    const script = 'for i in $(seq 40); do wget -qO- http://api/; done | sort -u | wc -l';
    assert.equal((await cluster.swarm('exec', 'app_api.1', 'sh', '-c', script)).trim(), '2');
  });

  await chapter('an empty entrypoint, a dotted network with IPv6 off, and a missing ~/ folder work', async () => {
    const { lab } = cluster;
    const script = 'hostname >/www/index.html; httpd -f -h /www';
    await lab.must('h1', [
      'docker',
      'create',
      '--name',
      'model',
      '--entrypoint',
      'false',
      'busybox',
      'sh',
      '-c',
      script,
    ]);
    await lab.must('h1', ['docker', 'commit', 'model', 'failing-entrypoint']);
    const common = 'image: failing-entrypoint, pull_policy: never, init: true, entrypoint: [], networks: [meet.jitsi]';
    const file = write(
      'meet.yml',
      'services:',
      `  web: {${common}, hostname: meet, volumes: ['~/.meet/web:/www']}`,
      `  worker: {${common}, command: [sleep, 1d]}`,
      'networks:',
      '  meet.jitsi: {enable_ipv6: false, ipam: {config: [{subnet: 10.99.0.0/24}, {subnet: "fd00:99::/64"}]}}',
    );
    const deployMeet = () =>
      lab.must('h1', ['env', `HOME=${dirname(file)}`, 'swarm', 'stack', 'deploy', '-c', file, 'meet']);
    await deployMeet();
    assert.equal(
      (await cluster.swarm('exec', 'meet_worker', 'wget', '-qO-', 'http://web.meet_meet.jitsi/')).trim(),
      'meet',
    );
    assert.match(await deployMeet(), /^Unchanged service meet_web/m);
  });

  await chapter('a release that does not listen cannot pass its check by the old tasks', async () => {
    const { code, stdout, stderr } = await deploy('true');
    assert.equal(code, 1);
    assert.match(stdout + stderr, /rolled back/);
    assert.match(stdout + stderr, /start_period/);
    assert.equal((await cluster.containers('h1', 'app_setup')).length, 1);
  });

  await chapter('members that check each other start on three hosts, by service name and by hostname', async () => {
    for (const host of ['h2', 'h3']) await cluster.join(host, await cluster.token());
    await checkMembersMeet(cluster);
  });
});
