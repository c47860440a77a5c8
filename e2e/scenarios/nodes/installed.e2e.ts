// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { LOCAL_IMAGE } from '../../lab/image.js';
import { Lab } from '../../lab/lab.js';
import { Machine } from '../../lab/machine.js';
import { until } from '../../lab/run.js';

const STACK = `
services:
  web:
    image: ${LOCAL_IMAGE}
    command: sh -c 'mkdir /www && echo hello > /www/index.html && exec httpd -f -p 80 -h /www'
    ports: ["8080:80"]
    networks: [front, back]
networks: {front: , back: }
`;

/** The package contains the page, and the licences of the libraries in it. */
async function assertServesPage(machine: Machine): Promise<void> {
  await machine.must(['systemd-run', '--unit', 'page', '--setenv', 'PATH', 'swarm', 'ui', '--port', '2380']);
  const get = (path: string): string[] => ['curl', '--silent', '--fail', `http://127.0.0.1:2380${path}`];
  await until('swarm ui answers', async () => (await machine.exec(get('/'))).code === 0);
  const script = /<script type="module" src="(.+?)"/.exec(await machine.must(get('/')))?.[1] ?? '';
  assert.match(await machine.must(get(script)), /Sign in with a link/);
  await machine.must(['systemctl', 'stop', 'page']);
  const licences = await machine.must(['sh', '-c', 'cat "$(npm root --global)/swarm-ts/dist/bundle/licences.txt"']);
  assert.match(licences, /^preact \S+ \(MIT\)\n\n.*MIT License/m);
}

test('installed: the package alone is enough on a machine with systemd, and all survives a reboot', async (t) => {
  const lab = await Lab.up({ name: `installed-${process.pid}`, hosts: 2, owned: true });
  t.after(() => lab.down());
  const machine = await Machine.boot(lab, 'h1');
  const address = lab.address('h1');
  const page = async (): Promise<string> => {
    const { stdout } = await lab.exec('h2', ['curl', '--silent', '--max-time', '2', `http://${address}:8080/`]);
    return stdout;
  };

  await machine.install();
  const refused = machine.must(['setpriv', '--reuid=65534', '--clear-groups', 'swarm', 'init']);
  await assert.rejects(refused, /only root can start swarmd: run this command with sudo/);
  await machine.must(['swarm', 'init', '--advertise-addr', address]);
  await machine.must(['swarm', 'stack', 'deploy', '--compose-file', '-', 'shop'], { input: STACK });
  await until('the service answers', async () => (await page()) === 'hello\n');
  const asMember = ['setpriv', '--reuid=65534', '--regid=docker', '--clear-groups', 'env', 'HOME=/tmp'];
  assert.match(await machine.must([...asMember, 'swarm', 'service', 'ls']), /shop_web/);
  await assertServesPage(machine);
  const docker = ['env', 'DOCKER_HOST=unix:///run/swarm/docker.sock', 'docker'];
  const socket = ['--volume', '/var/run/docker.sock:/var/run/docker.sock'];
  const panel = [
    'run',
    '--detach',
    '--name',
    'panel',
    '--restart',
    'always',
    ...socket,
    LOCAL_IMAGE,
    'sleep',
    '1000000',
  ];
  await machine.must([...docker, ...panel]);
  const id = await machine.must(['swarm', 'info', '--format', '{{.NodeID}}']);

  await machine.reboot();
  await until('the service answers after the reboot', async () => (await page()) === 'hello\n');
  await machine.must(['docker', 'exec', 'panel', 'test', '-S', '/var/run/docker.sock']);
  assert.equal(await machine.must(['systemctl', 'is-active', 'swarmd']), 'active\n');
  assert.equal(await machine.must(['swarm', 'info', '--format', '{{.NodeID}}']), id);

  // Simulates a version manager that installs another Node.js and removes the old one.
  await machine.must(['sh', '-c', 'mv "$(npm prefix --global)/lib/node_modules/swarm-ts" /opt/moved']);
  const moved = '/opt/moved/dist/bundle/cli/main.js';
  assert.match(await machine.must([moved, 'restart-daemon']), /^swarmd \S+ runs\.$/m);
  assert.equal(await machine.must([moved, 'info', '--format', '{{.NodeID}}']), id);

  const farewell = await machine.exec([moved, 'leave', '--force']);
  const removal = /systemctl disable .*/.exec(farewell.stdout + farewell.stderr)?.[0];
  assert.ok(removal, `it says how to remove the service: ${farewell.stderr}`);
  await machine.must(['sh', '-c', removal]);
  assert.notEqual((await machine.exec(['systemctl', 'is-active', 'swarmd'])).stdout, 'active\n');
});
