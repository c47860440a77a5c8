// Tier: promises
// Software: current
// Promise: Bring your Compose project and your Docker tools
// Failure: the task whose network another one shares crashes, is updated, and leaves its node
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';

test('sidecars: network_mode: service and volumes_from work as under Compose, on whichever node', async (t) => {
  const cluster = await Cluster.up(t, 3);
  const { lab } = cluster;
  const chapter = chapters(t);
  const write = folder(t);
  const file = (country: string): string =>
    write(
      'compose.yaml',
      'x-usual: &usual {image: busybox, init: true}',
      'services:',
      '  vpn:',
      '    <<: *usual',
      '    command: sleep 1d',
      `    environment: {COUNTRY: ${country}}`,
      '    healthcheck: {test: "true", interval: 2s}',
      '    ports: ["8080:80"]',
      '    deploy: {restart_policy: {delay: 100ms}, update_config: {monitor: 1s}}',
      '  app:',
      '    <<: *usual',
      `    command: [sh, -c, 'echo start >>/www/index.html; exec httpd -f -p 80 -h /www']`,
      '    network_mode: service:vpn',
      '    depends_on: {vpn: {condition: service_healthy}}',
      '    volumes: [/www]',
      '    x-ready: {path: /, port: 80}',
      '    deploy: {placement: {constraints: [node.role==worker]}}',
      '  reader:',
      '    <<: *usual',
      '    command: httpd -f -p 80 -h /www',
      '    volumes_from: ["app:ro"]',
    );
  const taskOf = (key: string) => cluster.running(`media_${key}`)[0];
  const hostOf = (key: string): string =>
    must(cluster.nodes.find(({ id }) => id === taskOf(key)?.node_id)?.description?.hostname, `the host of ${key}`);
  const inTask = (key: string, ...argv: string[]): Promise<string> => cluster.swarm('exec', `media_${key}`, ...argv);
  const interfacesOf = (key: string): Promise<string> => inTask(key, 'sh', '-c', 'cat /sys/class/net/*/address');
  const visit = async (): Promise<string> =>
    (await lab.exec('h1', ['curl', '-sm', '2', `http://${lab.address('h1')}:8080/`])).stdout;

  /** The page has a line for each start of app, so it also shows that the volume is still the same. */
  const works = async (starts: number): Promise<void> => {
    const page = 'start\n'.repeat(starts);
    await until(`the port of vpn leads to start ${starts} of app`, async () => (await visit()) === page);
    await cluster.until('all run', () => ['vpn', 'app', 'reader'].every(taskOf));
    assert.equal(await interfacesOf('app'), await interfacesOf('vpn'));
    const apps = await Promise.all(lab.hosts.map(({ name }) => cluster.containers(name, 'media_app')));
    assert.equal(apps.flat().filter(({ running }) => running).length, 1);
  };

  await chapter('the port of vpn reaches app, which finds other services by name', async () => {
    await cluster.swarm('stack', 'deploy', '-c', file('is'), 'media');
    await works(1);
    assert.equal((await inTask('app', 'wget', '-qO-', 'http://reader/')).trim(), 'start');
    assert.match((await cluster.trySwarm('exec', 'media_reader', 'touch', '/www/x')).stderr, /Read-only/);
    assert.equal((await cluster.swarm('run', 'media_app', 'wget', '-qO-', 'http://127.0.0.1/')).trim(), 'start');
    assert.match(
      await cluster.swarm('service', 'inspect', '--pretty', 'media_app'),
      /^Network of service: media_vpn$/m,
    );
  });

  await chapter('app is replaced when vpn crashes, and when it is updated', async () => {
    const id = must(taskOf('vpn')?.status.container_status?.container_id, 'the container of vpn');
    await lab.must(hostOf('vpn'), ['docker', 'kill', id]);
    await works(2);
    const plan = await cluster.trySwarm('stack', 'plan', '-c', file('ch'), 'media');
    assert.match(plan.stdout, /^= service media_app\n +restarts with media_vpn, whose network it shares$/m);
    await cluster.swarm('stack', 'deploy', '-c', file('ch'), 'media');
    await works(3);
  });

  await chapter('a drain takes vpn to the node that gets the volume of app', async () => {
    const before = hostOf('vpn');
    await cluster.swarm('node', 'update', '--availability', 'drain', '--move-volumes', '--wait', before);
    await works(4);
    assert.equal(hostOf('vpn'), before === 'h2' ? 'h3' : 'h2');
    // The lab lacks restic's image, which is a risk once the first default backup has been tried.
    assert.match(await cluster.swarm('status'), /^(All is well|No problems)/);
  });

  await chapter('no host name leads into the ingress network, in its own stack or in another', async () => {
    const serve = (text: string, port: number, more: object = {}): object => ({
      ...{ image: 'busybox', init: true, ports: [`${port}:80`], ...more },
      command: ['sh', '-c', `echo ${text} >/tmp/index.html; exec httpd -f -h /tmp`],
      deploy: { placement: { constraints: ['node.hostname==h1'] }, update_config: { monitor: '1ms' } },
    });
    const deploy = (stack: string, services: object): Promise<string> =>
      cluster.swarm('stack', 'deploy', '-c', write(`${stack}.json`, JSON.stringify({ services })), stack);
    // The other stack comes first, so its app cannot know the host names of the second.
    await deploy('blog', { app: serve('app', 8081), db: serve('blog', 8082, { hostname: 'mail.example.com' }) });
    await deploy('shop', { app: serve('app', 8083), db: serve('shop', 8084, { hostname: 'db' }) });
    for (const stack of ['shop', 'blog'])
      assert.equal(
        await cluster.swarm('exec', `${stack}_app`, 'timeout', '30', 'wget', '-qO-', 'http://db/'),
        `${stack}\n`,
      );
    const lookup = ['nslookup', '-type=a', '-timeout=1', 'mail.example.com.'];
    const { stdout } = await cluster.trySwarm('exec', 'shop_app', ...lookup);
    assert.match(stdout, /^Server:/);
    assert.doesNotMatch(stdout, /^Name:/m);
    await cluster.swarm('stack', 'rm', 'shop', 'blog');
  });

  await chapter('in an internal network, both find services, and leave no files behind', async () => {
    const lines = [
      'x-usual: &usual {image: busybox, init: true, command: httpd -f -p 80 -h /etc, deploy: {update_config: {monitor: 1s}}}',
      'services:',
      '  owner: {<<: *usual, read_only: true}',
      '  member: {<<: *usual, command: sleep 1d, network_mode: "service:owner"}',
      '  db: *usual',
      'networks: {default: {internal: true}}',
    ];
    await cluster.swarm('stack', 'deploy', '-c', write('closed.yaml', ...lines), 'closed');
    for (const service of ['closed_owner', 'closed_member']) {
      assert.match(await cluster.swarm('exec', service, 'wget', '-qO-', 'http://db/hosts'), /localhost/);
      await cluster.trySwarm('exec', service, 'sh', '-c', 'echo "# written" >>/etc/resolv.conf');
    }
    const findFiles = async (...argv: string[]): Promise<string> => {
      const results = await Promise.all(lab.hosts.map(({ name }) => lab.exec(name, [...argv, '/run/swarm/tasks'])));
      return results.map(({ stdout }) => stdout).join('');
    };
    assert.equal(await findFiles('grep', '-rl', 'written'), '', 'a task can write to the tmpfs of the secrets');
    await cluster.swarm('stack', 'rm', 'closed');
    await until('the files of its tasks are gone', async () => (await findFiles('ls')) === '');
  });
});
