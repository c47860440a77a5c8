import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { callAs, whole } from '../../manager/testing/roles.js';
import { QUESTION_CODES } from '../../lib/errors/questions.js';
import { getErrorMessage } from '../../lib/errors.js';
import type { Question } from '../../model/questions/question.js';
import type { UpdateServiceRequest } from '../../proto/gen/swarm/v1/UpdateServiceRequest.js';
import { makeNode } from '../../proto/objects.js';
import { liveSwarm } from '../testing/live-swarm.js';

/** Its node has a public address, so a database's published port is a question. */
async function startSwarm(t: TestContext) {
  const swarm = await liveSwarm(t);
  const [node] = swarm.world.store.view.nodes.values();
  const object = makeNode({ ...node, status: { ...node!.status, addr: '198.51.99.7' } });
  await swarm.world.write({ action: 'update', kind: 'node', object });
  return swarm;
}

const createFile = (ports: Record<string, number>, image = 'db:1'): string =>
  JSON.stringify({
    services: Object.fromEntries(
      Object.entries(ports).map(([name, port]) => [name, { image, ports: [`${port}:${port}`] }]),
    ),
  });

test('a script answers the questions that the JSON lists, and later deploys do not repeat them', async (t) => {
  const { world, deploy } = await startSwarm(t);
  const ports = { db: 5432, cache: 6379, web: 7000 };
  const refused = await deploy(createFile(ports), '--yes --format json --accept open-database=shop_db');
  const { error, questions } = JSON.parse(refused.out) as { error: { code: string }; questions: Question[] };
  assert.deepEqual(
    [refused.code, error.code, questions.map(({ objects }) => objects)],
    [1, 'OPEN_DATABASE', [['shop_cache']]],
  );
  assert.equal(world.store.view.services.size, 0);
  const flags = `--accept open-database=shop_db --accept ${questions[0]?.consents[0]}`;
  assert.equal((await deploy(createFile(ports), flags)).code, 0);
  assert.equal((await deploy(createFile(ports, 'db:2'))).code, 0);
  assert.match((await deploy(createFile(ports), '--accept ports')).err, /--accept.*one of .*open-database/);
});

test('a script may still answer a question that has been removed', async (t) => {
  const { deploy } = await liveSwarm(t);
  const flags = ['port-takeover=shop_web', 'dump-pipe', 'unselected-service', 'rarer-backups'].map(
    (code) => `--accept ${code}`,
  );
  assert.equal((await deploy(createFile({ web: 7000 }), flags.join(' '))).code, 0);
});

test('a terminal is asked, and "no" changes nothing', async (t) => {
  const { world, run } = await startSwarm(t);
  const answer = (text: string) => ({
    terminalSize: () => ({ rows: 24, columns: 200 }),
    readLine: (question: string) => Promise.resolve(question.startsWith('Publish the port anyway?') ? text : ''),
  });
  const create = 'swarm service create -d --no-resolve-image --name db --publish 5432:5432 db:1';
  const refused = await run(create, answer('n'));
  assert.match(refused.err, /the port of PostgreSQL would be open/);
  assert.deepEqual([refused.code, world.store.view.services.size], [130, 0]);
  assert.deepEqual([(await run(create, answer('y'))).code, world.store.view.services.size], [0, 1]);
});

test('the managers refuse a client that asks for no preview, with a consent that a deploy can use', async (t) => {
  const { world, api, deploy } = await startSwarm(t);
  await deploy(createFile({ db: 7000 }));
  const { spec, id, version } = world.named('shop_db');
  const ports = spec.endpoint_spec!.ports.map((port) => ({ ...port, published_port: 5432, target_port: 5432 }));
  const changed = { ...spec, endpoint_spec: { ...spec.endpoint_spec!, ports } };
  const call = callAs('admin');
  const update = whole<UpdateServiceRequest>('UpdateService', { ref: id, version: version.index, spec: changed });
  const follows = world.revisions.at(-1)!.request_id;
  await assert.rejects(api.deployStack(world.request([changed], { follows }), call), { code: 'OPEN_DATABASE' });
  const refusal = await api.updateService(update, call).then(() => '', getErrorMessage);
  assert.equal(world.named('shop_db').spec.endpoint_spec?.ports[0]?.published_port, 7000);
  const [flags] = /--accept open-database=shop_db@\w+$/.exec(refusal) ?? assert.fail(refusal);
  assert.equal((await deploy(createFile({ db: 5432 }), flags)).code, 0);
});

test('the reference lists each question', () => {
  const page = readFileSync(join(import.meta.dirname, '../../../docs/reference/questions.md'), 'utf8');
  const isListed = (code: string): boolean => page.includes(`| \`${code.toLowerCase().replaceAll('_', '-')}\` |`);
  assert.deepEqual(
    QUESTION_CODES.filter((code) => !isListed(code)),
    [],
  );
});
