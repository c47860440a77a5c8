// Tier: promises
// Software: current
// Promise: HTTPS by one line
// Failure: a node freezes while its task has requests, and a proxy hangs
/** The guide's site behind a password and a maintenance page, and what its visitors get when parts of it stop. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { asSoonAs } from '../../lab/run.js';
import { loadProbeImage, PROBE_IMAGE } from '../../load/probe-image.js';
import { Curl } from '../../routes/curl.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { printedIn } from '../printed.js';
import { HTTP } from '../probe.js';

const SITE = 'https://staging.example.com/';

test('closed site: it lets only its users in, and its requests outlive a node', async (t) => {
  const proxy = await available(t, haproxyImage());
  if (!proxy) return;
  const cluster = await Cluster.up(t, 2);
  const { lab } = cluster;
  await Promise.all([loadImage(lab, proxy), loadProbeImage(lab)]);
  const chapter = chapters(t);
  const write = folder(t);
  const curl = new Curl(cluster, 'h1', 'h1');
  const path = write('stack.yml');
  const shell = (script: string): Promise<string> =>
    lab.must('h1', ['bash', '-ec', `cd "$(dirname "$0")"\n${script}`, path]);
  const deploy = (more: string[] = [], ...flags: string[]) => {
    const printed = printedIn('https.md', '## Restrict access', 'yaml');
    const own = ['x-ready: /health', 'deploy: {update_config: {monitor: 1s}}', ...more].map((line) => `\n    ${line}`);
    write(
      'stack.yml',
      printed.replace('shop/web:2', PROBE_IMAGE + own.join('')).replace('port: 8080', '$&, tls: internal'),
    );
    return cluster.trySwarm(
      'stack',
      'deploy',
      '-c',
      path,
      '--resolve-image',
      'never',
      '--rollback-on-failure',
      ...flags,
      'shop',
    );
  };
  let login: string[] = [];

  await chapter('a password closes the site, and an update by the docker command keeps that', async () => {
    write('users.txt', 'alice');
    assert.match(
      (await deploy()).stderr,
      /stack\.yml:\d+.*the secret team cannot be used: line 1 is not NAME:PASSWORD/s,
    );
    await shell(printedIn('https.md', '## Restrict access'));
    login = ['--user', (await shell('cat users.txt')).trim()];
    const port = [`ports: ["8000:${HTTP}"]`];
    const refusal = await deploy(port);
    assert.notEqual(refusal.code, 0);
    assert.match(refusal.stderr, /its published port 8000 bypasses the rules of staging\.example\.com/);
    const { code, stderr } = await deploy(port, '--accept', 'route-exposed');
    assert.equal(code, 0, stderr);
    await curl.until(200, SITE, ...login);
    await shell('docker -H unix:///run/swarm/docker.sock service update -d --label-add a=b shop_web');
    assert.match(await cluster.swarm('route', 'ls'), /^staging\.example\.com .* users=shop_team/m);
    assert.equal(await curl.status(SITE), 401);
  });

  await chapter('maintenance outlasts a deploy, and does not make it fail', async () => {
    const [on = '', off = ''] = printedIn('https.md', '## Maintenance')
      .replaceAll('shop.example', 'staging.example')
      .split('\n');
    await shell(on);
    await curl.until(503, SITE);
    const deployed = deploy(['environment: {VERSION: 2}', 'stop_grace_period: 1s']);
    const over = deployed.then(() => true);
    for (let visits = 0; visits < 50 || !(await Promise.race([over, Promise.resolve(false)])); visits++)
      assert.match((await curl.get(SITE, ...login)).body, /Back at 14:00/);
    const { code, stderr } = await deployed;
    assert.equal(code, 0, stderr);
    assert.match(stderr, /staging\.example\.com has been in maintenance for/);
    assert.match(await cluster.swarm('status'), /in maintenance: staging\.example\.com/);
    await shell(off);
    await curl.until(200, SITE, ...login);
    assert.match((await curl.get(SITE, ...login)).body, /"version":"2"/);
  });

  // Its kernel still answers, so only the managers' word can end the wait.
  await chapter('when a frozen node is declared down, its GET goes to another task, and its POST ends', async () => {
    const url = 'http://again.test/';
    const enable = (host: string) => cluster.swarm('node', 'update', '--label-add', 'again=1', host);
    await enable('h2');
    const flags = ['--mode', 'global', '--constraint', 'node.labels.again==1', '--env', 'TASK={{.Node.Hostname}}'];
    const route = ['--route', `again.test:${HTTP},tls=none,retry=true`, '--update-monitor', '1s'];
    await cluster.swarm('service', 'create', '--name', 'again', '--no-resolve-image', ...flags, ...route, PROBE_IMAGE);
    await curl.until(200, url);
    const { container_id: id } = must(cluster.running('again')[0]?.status.container_status, 'its container');
    const pid = (await lab.must('h2', ['docker', 'inspect', '--format', '{{.State.Pid}}', id])).trim();
    await lab.must('h2', ['kill', '-STOP', pid]);
    const asked = [curl.get(url), curl.get(url, '--data', 'a=1')] as const;
    await asSoonAs('both wait to be read', async () => {
      const sockets = await lab.must('h2', ['nsenter', '--target', pid, '--net', 'ss', '-Htn']);
      return sockets.match(/^ESTAB +[1-9]/gm)?.length === 2;
    });
    await enable('h1');
    await asSoonAs('the proxy has another task', async () => (await curl.status(url, '--max-time', '1')) === 200);
    await lab.signal('h2', 'swarmd', 'SIGSTOP');
    const [get, post] = await Promise.all(asked);
    assert.match(get.body, /"server":"h1"/);
    assert.equal(post.status, 502);
  });

  await chapter('a proxy that hangs is replaced', async () => {
    await shell('kill -STOP $(pgrep -u 99 -x haproxy)');
    await curl.until(401, SITE);
    await cluster.until('it has no problem', () => cluster.node('h1').description?.proxy?.state === 'serving');
  });
});
