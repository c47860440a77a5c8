import assert from 'node:assert/strict';
import test, { afterEach, beforeEach } from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { makeService, makeServiceSpec, makeStackRevision } from '../../../proto/objects.js';
import type { StackRevision } from '../../../proto/types.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';

const spec = (key: string, container_spec: object, force_update = 0) =>
  makeServiceSpec({
    name: `shop_${key}`,
    labels: { [STACK_LABEL]: 'shop' },
    task_template: { container_spec, force_update },
  });
const web = (image: string, secret: string, forced = 0) =>
  spec('web', { image, secrets: [{ file: { name: 'key' }, secret_id: secret, secret_name: secret }] }, forced);

let fake: FakeSwarm;
let revisions: StackRevision[];
beforeEach(async () => {
  fake = await FakeSwarm.start({
    ListStackRevisions: ({ stack }: { stack: string }) => ({ revisions: stack === 'shop' ? revisions : [] }),
  });
  const common = {
    stack: 'shop',
    created_at: formatRfc3339(fake.io().clock.now()),
    author: 'ann@pc',
    cause: 'deployed',
  } as const;
  revisions = [
    makeStackRevision({
      ...common,
      number: 1,
      state: 'succeeded',
      services: [web('a:1', 'k'), spec('old', { image: 'o' })],
    }),
    makeStackRevision({
      ...common,
      number: 2,
      state: 'failed',
      message: 'why',
      services: [web('a:2', 'k.v2'), spec('new', { image: 'n' })],
    }),
  ];
  for (const one of [web('a:2', 'k.v2', 1), spec('new', { image: 'n' })])
    fake.services.set(one.name, makeService({ id: one.name, spec: one }));
});
afterEach(() => fake.stop());

const stack = (...argv: string[]) => fake.swarm(['stack', ...argv]);

test('history lists the revisions with the services that each has changed', async () => {
  const rows = (await stack('history', 'shop')).out
    .trimEnd()
    .split('\n')
    .map((line) => line.trimEnd().split(/ {2,}/).toSpliced(1, 1));
  assert.deepEqual(rows, [
    ['REVISION', 'AUTHOR', 'CAUSE', 'STATE', 'CHANGES', 'RELEASE', 'MESSAGE'],
    ['1', 'ann@pc', 'deploy', 'succeeded', '+old, +web'],
    ['2', 'ann@pc', 'deploy', 'failed', '+new, -old, web', 'why'],
  ]);
  assert.equal((await stack('history', '--format', '{{.Revision}} {{.State}}', 'shop')).out, '1 succeeded\n2 failed\n');
});

test('diff compares two revisions, or one with the present, in which a restart is no difference', async () => {
  assert.equal(
    (await stack('diff', 'shop', '1', '2')).out,
    `Stack shop, from revision 1 to revision 2:
+ service shop_new
    image: n; deploy.replicas: 1
- service shop_old
~ service shop_web
    image: a:1 -> a:2
    secrets.key: k -> k.v2
`,
  );
  assert.equal((await stack('diff', 'shop', '2')).out, 'Stack shop, from revision 2 to now: no differences\n');
  const json: unknown = JSON.parse((await stack('diff', '--format', 'json', 'shop', '2')).out);
  assert.deepEqual(json, { stack: 'shop', from: 2, to: null, services: [] });
});

test('errors name the cause, and nothing is changed', async () => {
  const refused = async (message: RegExp, ...argv: string[]) => {
    const { code, err } = await stack(...argv);
    assert.notEqual(code, 0);
    assert.match(err, message);
  };
  await refused(/has no revision 7\. Available revisions: 1, 2/, 'diff', 'shop', '7');
  await refused(/a number from "swarm stack history"/, 'rollback', 'shop', '0');
  await refused(/shop_web: secret k has been removed/, 'rollback', 'shop');
  await refused(/nothing found in stack: shpo/i, 'history', 'shpo');
  revisions = revisions.slice(0, 1);
  await refused(/no earlier revision that succeeded/, 'rollback', 'shop');
  revisions = [makeStackRevision({ stack: 'shop', number: 1 })];
  await refused(/had no services in revision 1/, 'rollback', 'shop', '1');
  revisions = [];
  await refused(/has no history: it begins with the next/, 'history', 'shop');
  assert.deepEqual(
    fake.requests.filter(({ method }) => !/^(List|Get)/.test(method)),
    [],
  );
});
