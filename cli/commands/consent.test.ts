import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { apiWith } from '../../manager/testing/api.js';
import { callAs, whole } from '../../manager/testing/roles.js';
import { QUESTION_CODES } from '../../lib/errors/questions.js';
import type { UpdateServiceRequest } from '../../proto/gen/swarm/v1/UpdateServiceRequest.js';
import { liveSwarm } from '../testing/live-swarm.js';

const LISTENERS = [
  { port: 'tcp/8080', program: 'nginx', hostname: 'h1' },
  { port: 'tcp/9090', program: 'cockpit', hostname: 'h1' },
  { port: 'tcp/22', program: 'sshd', hostname: 'h2' },
];

function startSwarm(t: TestContext) {
  const unused = () => Promise.reject(new Error('unused'));
  const findListeners = ({ ports }: { ports: string[] }) =>
    Promise.resolve({ listeners: LISTENERS.filter(({ port }) => ports.includes(port)) });
  return liveSwarm(t, (world) =>
    apiWith({
      store: world.store,
      clock: world.clock,
      random: world.random,
      networkDiagnostics: { findListeners, verifyNetworks: unused, testPaths: unused },
    }),
  );
}

const createFile = (ports: Record<string, number>, image = 'web:1'): string =>
  JSON.stringify({
    services: Object.fromEntries(Object.entries(ports).map(([name, port]) => [name, { image, ports: [`${port}:80`] }])),
  });

test('a script answers a question for all objects or for one, and later deploys do not repeat it', async (t) => {
  const { world, deploy } = await startSwarm(t);
  const file = createFile({ web: 8080, admin: 9090, free: 7000 });
  const refused = await deploy(file, '--yes --format json --accept port-takeover=shop_web');
  const { error, questions } = JSON.parse(refused.out) as { error: { code: string }; questions: unknown };
  const text = 'port 9090/tcp is in use by cockpit on h1: new connections would go to service shop_admin instead';
  assert.deepEqual(
    [refused.code, error.code, questions],
    [1, 'PORT_TAKEOVER', [{ code: 'PORT_TAKEOVER', objects: ['shop_admin'], text }]],
  );
  assert.equal(world.store.view.services.size, 0);
  assert.equal((await deploy(file, '--accept port-takeover')).code, 0);
  const next = await deploy(createFile({ web: 8080, admin: 9090, free: 7000 }, 'web:2'));
  assert.deepEqual([next.code, next.err.includes('in use')], [0, false]);
  assert.match((await deploy(file, '--accept ports')).err, /--accept.*one of .*port-takeover/);
});

test('a terminal is asked, also about the port of sshd, and "no" changes nothing', async (t) => {
  const { world, run } = await startSwarm(t);
  const answer = (text: string) => ({
    terminalSize: () => ({ rows: 24, columns: 200 }),
    readLine: (question: string) => Promise.resolve(question.startsWith('Publish the port anyway?') ? text : ''),
  });
  const create = 'swarm service create -d --no-resolve-image --name git --publish 22:22 git:1';
  const refused = await run(create, answer('n'));
  assert.match(refused.err, /port 22\/tcp is in use by sshd on h2: it keeps that port/);
  assert.deepEqual([refused.code, world.store.view.services.size], [130, 0]);
  assert.deepEqual([(await run(create, answer('y'))).code, world.store.view.services.size], [0, 1]);
});

test('the managers refuse a client that asks for no preview', async (t) => {
  const { world, api, deploy } = await startSwarm(t);
  await deploy(createFile({ web: 7000 }));
  const { spec, id, version } = world.named('shop_web');
  const ports = spec.endpoint_spec!.ports.map((port) => ({ ...port, published_port: 8080 }));
  const changed = { ...spec, endpoint_spec: { ...spec.endpoint_spec!, ports } };
  const call = callAs('admin');
  const update = whole<UpdateServiceRequest>('UpdateService', { ref: id, version: version.index, spec: changed });
  const follows = world.revisions.at(-1)!.request_id;
  await assert.rejects(api.updateService(update, call), { code: 'PORT_TAKEOVER' });
  await assert.rejects(api.deployStack(world.request([changed], { follows }), call), { code: 'PORT_TAKEOVER' });
  assert.equal(world.named('shop_web').spec.endpoint_spec?.ports[0]?.published_port, 7000);
});

test('the reference lists each question', () => {
  const page = readFileSync(join(import.meta.dirname, '../../../docs/reference/questions.md'), 'utf8');
  const isListed = (code: string): boolean => page.includes(`| \`${code.toLowerCase().replaceAll('_', '-')}\` |`);
  assert.deepEqual(
    QUESTION_CODES.filter((code) => !isListed(code)),
    [],
  );
});
