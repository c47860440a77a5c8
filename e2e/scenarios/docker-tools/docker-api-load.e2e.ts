// Tier: rest
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import test from 'node:test';
import { Endpoint } from '../../docker-api/endpoint.js';
import { patiently } from '../../lab/patience.js';
import { until } from '../../lab/run.js';
import { capMemory, daemonOf } from '../cap.js';
import { Cluster } from '../cluster.js';

const CAP = '400M';
const LISTENERS = 900;
const DEAF = 100;
const POLLERS = 100;
const ROUNDS = 5;
/** Number of containers. Each of their events contains a label of this length. */
const CONTAINERS = 15;
const LABEL_BYTES = 100_000;

async function openEvents(endpoint: Endpoint): Promise<IncomingMessage> {
  const call = request({ socketPath: endpoint.socket, path: '/v1.41/events', agent: false });
  call.end();
  const [answer] = (await once(call, 'response')) as [IncomingMessage];
  return answer;
}

/** Opens connections in batches, because the kernel queues only a few hundred that are not accepted yet. */
async function openMany(endpoint: Endpoint, count: number): Promise<IncomingMessage[]> {
  const open: IncomingMessage[] = [];
  while (open.length < count) open.push(...(await Promise.all(Array.from({ length: 50 }, () => openEvents(endpoint)))));
  return open;
}

test("docker api: a thousand event streams and a hundred polling clients do not exceed swarmd's memory", async (t) => {
  const cluster = await Cluster.up(t, 1);
  const endpoint = new Endpoint(cluster.lab, 'h1');
  const pid = await capMemory(cluster, 'h1', CAP);
  await cluster.swarm('service', 'create', '--name', 'web', '--replicas', '2', 'busybox', 'sleep', '1000000');

  const deaf = await openMany(endpoint, DEAF); // nothing ever reads from them
  const listeners = await openMany(endpoint, LISTENERS);
  t.after(() => [...deaf, ...listeners].forEach((answer) => answer.destroy()));
  const heard = listeners.map((answer) => {
    const told = { created: 0, removed: 0 };
    let rest = '';
    answer.setEncoding('latin1').on('data', (text: string) => {
      const lines = (rest + text).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) {
        if (line.startsWith('{"status":"create"')) told.created++;
        if (line.startsWith('{"status":"destroy"')) told.removed++;
      }
    });
    return told;
  });

  const poll = async (): Promise<void> => {
    for (let round = 0; round < ROUNDS; round++) {
      assert.equal((await endpoint.get<object[]>('/v1.41/services')).length, 1);
      assert.equal(
        (await endpoint.get<object[]>('/v1.41/containers/json', { label: ['com.docker.swarm.service.name=web'] }))
          .length,
        2,
      );
      assert.equal((await endpoint.get<object[]>('/v1.41/tasks')).length, 2);
    }
  };
  const polls = Promise.all(Array.from({ length: POLLERS }, poll));
  const label = 'x'.repeat(LABEL_BYTES);
  for (let i = 0; i < CONTAINERS; i++) {
    const body = { Image: 'busybox', Cmd: ['true'], Labels: { long: label } };
    const { Id } = await endpoint.post<{ Id: string }>('/v1.41/containers/create', body);
    await endpoint.delete(`/v1.41/containers/${Id}`);
  }
  await patiently('all polls are answered', polls);
  await until('every listener has heard of every container', () =>
    Promise.resolve(heard.every(({ created, removed }) => created === CONTAINERS && removed === CONTAINERS)),
  );

  assert.equal(await daemonOf(cluster, 'h1'), pid, 'swarmd is the same');
  const memory = await cluster.lab.must('h1', ['grep', '-E', 'VmHWM|VmRSS', `/proc/${pid}/status`]);
  t.diagnostic(memory.replace(/\s+/g, ' '));
  const cutOff = deaf.map((answer) => {
    const ended = new Promise((resolve) => answer.on('close', resolve));
    answer.on('error', () => undefined).resume(); // ended early, as expected
    return ended.then(() => assert.equal(answer.complete, false));
  });
  await patiently('those that do not read are cut off', Promise.all(cutOff));
});
