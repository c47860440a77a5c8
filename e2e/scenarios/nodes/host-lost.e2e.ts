// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { Endpoint } from '../../docker-api/endpoint.js';
import { Cluster } from '../cluster.js';

const LOOP = ['sh', '-c', 'trap "exit 0" TERM; sleep 100000 & wait'];

/** Returns the number of running containers of the service on each host, as reported by the engines. */
async function counts(cluster: Cluster, hosts: string[]): Promise<number[]> {
  const lists = await Promise.all(hosts.map((host) => cluster.containers(host, 'web')));
  return lists.map((list) => list.filter((container) => container.running).length);
}

/** Waits until the manager considers the host down and runs its tasks elsewhere. */
async function replaced(cluster: Cluster, host: string): Promise<void> {
  await cluster.until(`${host} is down`, () => cluster.node(host).status.state === 'down');
  const { id } = cluster.node(host);
  await cluster.until('six tasks run on the other hosts', () => {
    return cluster.running('web').filter((task) => task.node_id !== id).length === 6;
  });
}

/** Waits until the host is back, and its replaced tasks have stopped. */
async function cleanedUp(cluster: Cluster, host: string): Promise<void> {
  await cluster.until(`${host} is back`, () => cluster.node(host).status.state === 'ready');
  const { id } = cluster.node(host);
  await cluster.until('what was replaced has been stopped', () => {
    const here = cluster.tasks('web').filter((task) => task.node_id === id && task.desired_state !== 'running');
    return here.every((task) => !['running', 'starting'].includes(task.status.state));
  });
}

test('host: if it is cut off, its tasks run on and are replaced; after its return, none runs twice', async (t) => {
  const cluster = await Cluster.up(t, 3);
  await cluster.swarm('service', 'create', '--name', 'web', '--replicas', '6', 'busybox', ...LOOP);
  await cluster.lab.cut('h3');
  await replaced(cluster, 'h3');
  assert.deepEqual(await counts(cluster, ['h1', 'h2', 'h3']), [3, 3, 2], 'its own containers run on while it is alone');
  await cluster.lab.heal('h3');
  await cleanedUp(cluster, 'h3');
  assert.deepEqual(await counts(cluster, ['h1', 'h2', 'h3']), [3, 3, 0]);
});

test('host: after a power failure, it returns to its role by itself', async (t) => {
  const cluster = await Cluster.up(t, 3);
  await cluster.swarm('service', 'create', '--name', 'web', '--replicas', '6', 'busybox', ...LOOP);
  await cluster.lab.powerOff('h3');
  await replaced(cluster, 'h3');
  await cluster.lab.boot('h3');
  await cluster.lab.startSwarmd('h3');
  await cleanedUp(cluster, 'h3');
  await cluster.swarm('service', 'scale', 'web=9');
  assert.deepEqual(await counts(cluster, ['h1', 'h2', 'h3']), [3, 3, 3]);
});

test('host: tasks bound to it wait, run on without the daemon, and restart after a power failure', async (t) => {
  const cluster = await Cluster.up(t, 2);
  const bound = ['--constraint', 'node.hostname==h2', '--restart-condition', 'none'];
  await cluster.swarm('service', 'create', '--name', 'db', ...bound, 'busybox', ...LOOP);
  await cluster.swarm('service', 'create', '--name', 'agent', '--mode', 'global', 'busybox', ...LOOP);
  const before = await cluster.containers('h2');
  const replicas = () => cluster.swarm('service', 'ls', '--format', '{{.Name}} {{.Replicas}}');
  const errors = (service: string) => cluster.swarm('service', 'ps', '--no-trunc', '--format', '{{.Error}}', service);
  const api = new Endpoint(cluster.lab, 'h1');
  /** Traefik asks in this way, and sends requests to the tasks whose state is "running". */
  const listProxyStates = async (): Promise<string[]> => {
    const filters = { service: ['db'], 'desired-state': ['running'] };
    return (await api.get<{ Status: { State: string } }[]>('/tasks', filters)).map(({ Status }) => Status.State);
  };

  await cluster.lab.kill('h2', 'swarmd');
  await cluster.until('h2 is down', () => cluster.node('h2').status.state === 'down');
  await cluster.until('that is said of its tasks', () =>
    ['db', 'agent'].every((name) => cluster.tasks(name).some(({ status }) => status.unheard)),
  );
  assert.equal(await replicas(), 'agent 1/1\ndb 0/1\n');
  assert.match(await errors('db'), /^"its node is down, and no other may run it"$/m);
  assert.deepEqual(await listProxyStates(), ['running'], 'its host answers, and no other task serves');
  await cluster.lab.startSwarmd('h2');
  await cluster.until('both are heard of again', () =>
    ['db', 'agent'].every((name) => cluster.running(name).every(({ status }) => !status.unheard)),
  );
  assert.equal(await replicas(), 'agent 2/2\ndb 1/1\n');
  assert.deepEqual(await cluster.containers('h2'), before);
  assert.equal((await errors('db')).trim(), '');

  await cluster.lab.powerOff('h2');
  await cluster.until('h2 is down', () => cluster.node('h2').status.state === 'down');
  await cluster.until('db waits for it', () => cluster.tasks('db').some(({ status }) => status.unheard));
  assert.deepEqual(await listProxyStates(), ['pending']);
  assert.equal(await api.docker('service', 'ls', '--filter', 'name=db', '--format', '{{.Replicas}}'), '0/1');
  await cluster.lab.boot('h2');
  await cluster.lab.startSwarmd('h2');
  await cluster.until('both run anew', () =>
    ['db', 'agent'].every((name) => {
      const [task] = cluster.running(name).filter(({ node_id }) => node_id === cluster.node('h2').id);
      return task !== undefined && before.every(({ id }) => id !== task.status.container_status?.container_id);
    }),
  );
  assert.equal(cluster.running('db').length, 1);
});
