import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import type { HealthInput } from '../../../proto/gen/swarm/v1/Health.js';
import { FakeSwarm, NOW } from '../../testing/fake-swarm.js';

const counts = { nodes: 3, nodes_up: 3, managers: 1, managers_up: 1, services: 2, tasks: 4, tasks_up: 4 };

async function answering(t: TestContext, health: HealthInput): Promise<FakeSwarm> {
  const fake = await FakeSwarm.start({ GetHealth: () => ({ time: formatRfc3339(NOW), counts, ...health }) });
  t.after(() => fake.stop());
  return fake;
}

test('status: says that all is well, also to scripts', async (t) => {
  const fake = await answering(t, {});
  const out = 'All is well. 3 nodes, 1 manager, 2 services with 4 tasks.\n';
  assert.deepEqual(await fake.swarm(['status']), { code: 0, out, err: '' });
  assert.match((await fake.swarm(['status', '--format', 'json'])).out, /"Troubles":\[\].*"IsWell":true/);
});

test('status: never says that all is well above a risk, and still exits with 0', async (t) => {
  const fake = await answering(t, { risks: ['1 volume has no backup'] });
  const out =
    'No problems, but 1 risk. 3 nodes, 1 manager, 2 services with 4 tasks.\n\nRisks:\n  1 volume has no backup.\n';
  assert.deepEqual(await fake.swarm(['status']), { code: 0, out, err: '' });
});

test('status: counts jobs beside the services', async (t) => {
  const fake = await answering(t, { counts: { ...counts, jobs: 2 } });
  assert.match((await fake.swarm(['status'])).out, /, 2 services with 4 tasks, 2 jobs\.$/m);
});

test('status: prints several steps as a list, and as one text in JSON', async (t) => {
  const advice = 'Check it. If it is gone, restore with "swarm a", or give up by "swarm b", then use "swarm c"';
  const fake = await answering(t, { troubles: [{ title: 'node a is down', advice }], counts });
  assert.deepEqual((await fake.swarm(['status'])).out.split('\n').slice(3, -1), [
    '  What to do:',
    '    Check it.',
    '    If it is gone:',
    '      1. restore with "swarm a"',
    '         or give up by "swarm b"',
    '      2. use "swarm c"',
  ]);
  assert.ok((await fake.swarm(['status', '--format', 'json'])).out.includes(JSON.stringify(advice)));
});

test('status: says what is wrong, since when, and what to do', async (t) => {
  const problems = [{ text: 'web runs 0 of 3 tasks', detail: 'one\ntwo' }, { text: 'the update of web is paused' }];
  const trouble = {
    title: 'web is down',
    since: formatRfc3339(NOW - 300_000),
    problems,
    before: 'A change',
    advice: 'Look',
  };
  const fake = await answering(t, {
    troubles: [{ ...trouble, severity: 'critical' }],
    counts: { ...counts, tasks_up: 1 },
    under_way: ['node a is being drained: 1 task left'],
    silences: [{ scope: 'node', name: 'a', until: formatRfc3339(NOW + 7_200_000), author: 'ana', comment: 'new disk' }],
  });
  const { code, out } = await fake.swarm(['status']);
  assert.equal(code, 1);
  assert.deepEqual(out.split('\n'), [
    '1 problem. 3 nodes, 1 manager, 2 services with 1 of 4 tasks.',
    '',
    'web is down (critical, for 5 minutes)',
    '  web runs 0 of 3 tasks',
    '  one\\x0atwo',
    '  A change',
    '  - the update of web is paused',
    '  What to do: Look',
    '',
    'Under way:',
    '  node a is being drained: 1 task left',
    '',
    'Silenced:',
    '  node a, for another 2 hours, by ana: new disk',
    '',
  ]);
});

test('status: shows the figures of canaries beside those of the stable tasks', async (t) => {
  const stable = { seconds: 120, requests: 5400, errors: 1, latency: 0.012 };
  const canary = { seconds: 120, requests: 600, errors: 15, latency: 1.25 };
  const trials = [
    { service: 'web', stable, canary },
    { service: 'new', stable: {}, canary: {} },
    { service: 'worker' },
  ];
  const { out } = await (await answering(t, { trials })).swarm(['status']);
  assert.deepEqual(out.split('\n').slice(2), [
    'Canaries of web, in the last 2 minutes:',
    '  canary: 600 requests, errors 2.5%, latency 1.3 s',
    '  stable: 5400 requests, errors <0.1%, latency 12 ms',
    '',
    'Canaries of new: no requests are counted yet.',
    '',
  ]);
});

test('status: a worker and a locked manager tell what they know', async (t) => {
  const fake = await answering(t, {});
  fake.role = 'worker';
  const status = async (): Promise<string> =>
    fake.swarm(['status']).then(({ code, out, err }) => `${code} ${out}${err}`);
  assert.match(await status(), /^0 This node is well\..*on a manager: 10\.0\.0\.1:2377/s);
  fake.error = 'no manager answers';
  assert.match(await status(), /^1 1 problem\..*no manager answers/s);
  fake.state = 'locked';
  assert.match(await status(), /^1 .*this manager is locked.*"swarm unlock"/s);
  fake.state = 'inactive';
  assert.match(await status(), /^1 .*"swarm init"/s);
});

test('alert silence: an empty name does not silence the whole cluster', async (t) => {
  const fake = await answering(t, {});
  const { code, err } = await fake.swarm(['alert', 'silence', '', '--for', '1h']);
  assert.equal(code, 1);
  assert.match(err, /a service, stack or node/);
});

test('status: fifty volumes take a few lines, and --no-trunc and JSON have them all', async (t) => {
  const data_at_risk = Array.from({ length: 50 }, (_, index) => ({
    volume: `v${index}`,
    ...(index >= 20 && { protection: 'backup' as const, saved_until: formatRfc3339(NOW - (52 - index) * 60_000) }),
  }));
  const fake = await answering(t, { data_at_risk });
  const { code, out } = await fake.swarm(['status']);
  assert.equal(code, 0);
  assert.deepEqual(out.split('\n').slice(2, 5), [
    'The loss of its host would cost a volume:',
    '  everything (no backup): v0, v1, v2, v3, v4 and 15 more',
    '  32 minutes of writes (backup): v20',
  ]);
  assert.equal(out.trimEnd().split('\n').length, 10);
  assert.equal((await fake.swarm(['status', '--no-trunc'])).out.match(/\bv\d+/g)?.length, 50);
  assert.match(
    (await fake.swarm(['status', '--format', 'json'])).out,
    /"DataAtRisk":\[{"Volume":"v0".*"Protection":"none"/,
  );
});
