// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { GATEWAY } from '../../lab/host.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { hostOf, mustInTask } from '../probe.js';

/** Machines behind the gateway. h1 has a connection with the first, and no route. */
const OFFICE = ['10.237.1.50', '10.0.1.50', '10.0.4.50', '10.255.0.50', '10.237.3.50'] as const;

const server = (host: string): object => ({
  image: 'busybox',
  command: 'httpd -f -h /etc',
  stop_signal: 'SIGKILL',
  deploy: { placement: { constraints: [`node.hostname==${host}`] }, update_config: { monitor: '100ms' } },
});

test('overlay networks keep clear of what their hosts use', async (t) => {
  const cluster = await Cluster.up(t, 3, 0);
  const { lab } = cluster;
  const chapter = chapters(t);
  for (const address of OFFICE) await lab.atSwitch(['ip', 'address', 'add', address, 'dev', 'lo']);
  await lab.atSwitch(['sh', '-c', 'busybox httpd -h /etc </dev/null >/dev/null 2>&1']);
  await lab.atSwitch(['sh', '-c', 'setsid -f busybox nc -ll -p 22 -e sleep 1h </dev/null >/dev/null 2>&1']);

  const route = (host: string, verb: string, subnet: string) =>
    lab.must(host, ['ip', 'route', verb, subnet, 'via', GATEWAY]);
  const subnetOf = async (network: string): Promise<string> =>
    must(
      /[\d.]+\/\d+/.exec(await cluster.swarm('network', 'inspect', '-f', '{{json .IPAM}}', network))?.[0],
      'a subnet',
    );
  const status = async (): Promise<string> => (await cluster.trySwarm('status')).stdout.replace(/\s+/g, ' ');
  const statusSays = (text: string) => until(`status says: ${text}`, async () => (await status()).includes(text));
  const taskOf = (service: string) => must(cluster.running(service)[0], `a task of ${service}`);
  async function assertWorks(stack: string, port: number): Promise<void> {
    assert.match(await mustInTask(cluster, taskOf(`${stack}_web`), ['wget', '-qO-', 'http://db/group']), /root/);
    assert.match(await lab.fetch('h3', `http://h2:${port}/group`), /root/);
  }
  async function deploy(stack: string, port: number, network: object = {}): Promise<void> {
    const services = { web: { ...server('h1'), ports: [`${port}:80`] }, db: server('h2') };
    const input = JSON.stringify({ services, networks: { default: network } });
    await lab.swarm('h1', ['stack', 'deploy', '-c', '-', stack], { input });
    await cluster.caughtUp();
    await assertWorks(stack, port);
  }
  async function assertReachesOffice(host: string): Promise<void> {
    for (const address of OFFICE) await lab.must(host, ['curl', '-fsS', '--noproxy', '*', `http://${address}/group`]);
  }

  await chapter('with a route to all of 10.0.0.0/8, the first deploy works', async () => {
    await route('h3', 'add', '10.0.0.0/8');
    await lab.startSwarmd('h3');
    await lab.swarm('h3', ['init', '--advertise-addr', lab.address('h3')]);
    const input = JSON.stringify({ services: { web: { ...server('h3'), ports: ['8000:80'] } } });
    await lab.swarm('h3', ['stack', 'deploy', '-c', '-', 'alone'], { input });
    assert.match(await lab.fetch('h1', 'http://h3:8000/group'), /root/);
    assert.doesNotMatch(await lab.must('h3', ['ip', 'route']), /^10\..* dev sw-/m);
    await assertReachesOffice('h3');
    await lab.swarm('h3', ['leave', '--force']);
  });

  await chapter('with a route to 10.0.0.0/16 too, and the hosts still reach their office', async () => {
    for (const host of ['h1', 'h2']) await route(host, 'add', '10.0.0.0/16');
    await route('h1', 'add', '10.255.0.0/24');
    await lab.startProgram('h1', 'login', ['bash', '-c', `exec sleep 1h 3<>/dev/tcp/${OFFICE[0]}/22`]);
    await cluster.form(2, 1, ['--dispatcher-heartbeat', '30s']);
    await deploy('shop', 8001);
    for (const host of ['h1', 'h2']) await assertReachesOffice(host);
    assert.equal(await subnetOf('shop_default'), '10.237.2.0/24');
    assert.doesNotMatch(await status(), /overlaps/);
  });

  await chapter('a later route is a warning, and stops no update', async () => {
    for (const subnet of ['10.237.0.0/16', '10.237.2.128/25']) {
      await route('h2', 'add', subnet);
      await statusSays(`network shop_default (10.237.2.0/24) overlaps with the route to ${subnet} by eth0 on h2`);
      await cluster.swarm('service', 'update', '--force', 'shop_db');
      await assertWorks('shop', 8001);
    }
  });

  await chapter('a node that joins with such routes gets only the tasks that work there', async () => {
    await route('h3', 'add', '10.237.2.0/24');
    await cluster.join('h3', await cluster.token());
    await statusSays('network ingress (10.254.0.0/16) overlaps with the route to 10.0.0.0/8 by eth0 on h3');
    const move = ['--constraint-rm', 'node.hostname==h2', '--constraint-add', 'node.hostname==h3'];
    await cluster.swarm('service', 'update', '--detach', ...move, 'shop_db');
    await cluster.until('the task waits', () =>
      cluster.tasks('shop_db').some(({ status }) => status.err.includes('overlaps with a route on')),
    );
    await route('h3', 'delete', '10.237.2.0/24');
    await cluster.until('it runs inside the wider route', () =>
      cluster.running('shop_db').some((task) => hostOf(cluster, task) === 'h3'),
    );
    await cluster.swarm('network', 'verify');
    await assertWorks('shop', 8001);
  });

  await chapter('the advice of the warning ends it', async () => {
    await statusSays(
      'give the network another "name" in the stack file, deploy, and run "swarm network rm shop_default"',
    );
    await deploy('shop', 8001, { name: 'shop_new' });
    await cluster.swarm('network', 'rm', 'shop_default');
    await assertReachesOffice('h2');
    assert.doesNotMatch(await status(), /network shop_/);
  });

  await chapter('the pool can be changed, and one inside a wider route is reserved for the swarm', async () => {
    const before = await subnetOf('shop_new');
    const refused = await cluster.trySwarm('update', '--default-addr-pool', '10.64.0.0/26');
    assert.match(refused.stderr, /too small/);
    await cluster.swarm('update', '--default-addr-pool', '10.252.0.0/14');
    await cluster.swarm('update', '--default-addr-pool-mask-length', '26');
    await deploy('blog', 8002);
    assert.deepEqual([await subnetOf('blog_default'), await subnetOf('shop_new')], ['10.252.0.64/26', before]);
    assert.doesNotMatch(await status(), /overlaps/);
  });
});
