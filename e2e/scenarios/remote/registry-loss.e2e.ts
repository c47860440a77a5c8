// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { toImageCopyName } from '../../../model/image/pulled.js';
import { Registry } from '../../lab/registry.js';
import { until } from '../../lab/run.js';
import { containerdOn } from '../../lab/software.js';
import { Cluster } from '../cluster.js';

const LOGIN = '/run/lab/docker';
const LOOP = ['sh', '-c', 'trap "exit 0" TERM; sleep 100000 & wait'];

test('registry loss: a private image survives its host without the registry, and only for its own stack', async (t) => {
  const cluster = await Cluster.up(t, 3, 3, 1, containerdOn('h1', 'h3'));
  const { lab } = cluster;
  const registry = await Registry.start(lab, 'h1', { login: true });
  await registry.login('h1', LOGIN);
  const deploy = (stack: string, services: object, ...flags: string[]) =>
    lab.exec('h1', ['env', `DOCKER_CONFIG=${LOGIN}`, 'swarm', 'stack', 'deploy', '-c', '-', ...flags, stack], {
      input: JSON.stringify({ services }),
    });
  const service = (image: string, constraint = 'node.role==worker') => ({
    image,
    command: LOOP,
    network_mode: 'none',
    deploy: { placement: { constraints: [constraint] } },
  });
  const imageOf = (name: string): string => cluster.service(name).spec.task_template.container_spec.image;
  const has = async (host: string, image: string) =>
    (await lab.exec(host, ['docker', 'image', 'inspect', image])).code === 0;
  const versionOnH3 = async (name: string): Promise<string> => {
    const there = () => cluster.running(name).find(({ node_id }) => node_id === cluster.node('h3').id);
    const rejected = () => cluster.tasks(name).find(({ status }) => status.state === 'rejected');
    await cluster.until(`${name} starts on h3`, () => Boolean(there() ?? rejected()));
    assert.equal(rejected()?.status.err, undefined);
    const id = there()?.status.container_status?.container_id ?? '';
    return (await lab.must('h3', ['docker', 'exec', id, 'sh', '-c', 'echo $VERSION'])).trim();
  };
  const assertRefused = async (stack: string, reason: RegExp): Promise<void> => {
    const name = `${stack}_web`;
    await deploy(stack, { web: service(imageOf('shop_web'), 'node.hostname==h3') }, '--detach');
    await cluster.caughtUp();
    const rejected = () => cluster.tasks(name).filter(({ status }) => status.state === 'rejected');
    // The first task may be placed before the managers have asked the registry.
    await cluster.until(`${name} is refused twice`, () => rejected().length > 1 || cluster.running(name).length > 0);
    assert.match(rejected()[1]?.status.err ?? 'it runs', reason);
    await cluster.swarm('service', 'rm', name);
  };

  await cluster.swarm('node', 'update', '--availability', 'pause', 'h3');
  const [web, api] = [await registry.push('web', '1', LOGIN), await registry.push('api', '2', LOGIN)];
  const deployed = await deploy('shop', { web: service(web), api: service(api) }, '--with-registry-auth');
  assert.equal(deployed.code, 0, deployed.stderr);
  await cluster.swarm('node', 'update', '--availability', 'active', 'h3');
  for (const name of ['shop_web', 'shop_api']) {
    await until('a second node has pulled the image', () => has('h1', imageOf(name)), { everyMs: 500 });
    assert.equal(await has('h3', imageOf(name)), false);
  }
  await assertRefused('early', /no basic auth credentials|unauthorized/);
  await registry.stop();

  // After this prune, the only source is a worker.
  await lab.must('h1', ['docker', 'rmi', imageOf('shop_api').replace(':latest', '')]);
  await cluster.swarm('service', 'update', '--detach', '--constraint-add', 'node.hostname==h3', 'shop_api');
  assert.equal(await versionOnH3('shop_api'), '2');

  await lab.powerOff('h2');
  assert.equal(await versionOnH3('shop_web'), '1');

  await assertRefused('late', /connection refused/);
  const byCopy = await deploy('late', {
    web: { ...service(toImageCopyName(imageOf('shop_web'))), pull_policy: 'never' },
  });
  assert.match(byCopy.stderr, /is a node's copy/);
});
