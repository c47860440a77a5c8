import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { STACK_LABEL } from '../../../model/labels.js';
import type { SearchLogsRequest } from '../../../proto/gen/swarm/v1/SearchLogsRequest.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';

/** The store has forgotten this task. */
const ORIGIN = { task_id: 'old', node_id: 'n1', service_name: 'shop_web', stack: 'shop', slot: 2 };
const at = (second: number): string => `2026-01-01T11:59:0${second}.000000000Z`;
const line = (second: number, text: string) => ({ ...ORIGIN, timestamp: at(second), data: Buffer.from(text) });

async function shop(t: TestContext, { isRemoved = false } = {}) {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  const spec = { name: 'shop_web', labels: { [STACK_LABEL]: 'shop' }, mode: { replicated: { replicas: 1 } } };
  const removal = { time: '2025-12-30T12:00:00Z', subject: { id: 'gone' }, service: 'shop_web', stack: 'shop' };
  if (isRemoved) fake.timeline = () => ({ entries: [removal] });
  else fake.put(makeServiceSpec(spec));
  fake.search = () => [{ origins: [ORIGIN], lines: [line(1, 'error one')] }];
  return { fake, asked: () => fake.sent('SearchLogs') as SearchLogsRequest[] };
}

test('search: the nodes get the filter, and their lines have the names of forgotten tasks', async (t) => {
  const { fake, asked } = await shop(t);
  const flags = ['--since', '2h', '--until', '1m', '-i', '--grep', 'error', '--grep', 'time.?out'];
  const result = await fake.swarm(['logs', ...flags, 'shop_web']);
  assert.deepEqual(result, { code: 0, out: 'shop_web.2.old@host-1    | error one\n', err: '' });
  assert.deepEqual(asked()[0]?.filter, {
    ...{ pattern: '(?:error)|(?:time.?out)', ignore_case: true, stdout: true, stderr: true, requests: false },
    ...{ since: '2026-01-01T10:00:00.000Z', until: '2026-01-01T11:59:00.000Z' },
  });
});

test('search: without its flags, only the containers are read', async (t) => {
  const { fake, asked } = await shop(t);
  fake.logs = [{ lines: [line(2, 'live')] }];
  assert.equal((await fake.swarm(['logs', '--raw', '--tail', '5', 'shop_web'])).out, 'live\n');
  assert.deepEqual(asked(), []);
});

test('search: --tail asks for the newest lines, and prints the oldest first', async (t) => {
  const { fake, asked } = await shop(t);
  fake.search = () => [{ origins: [ORIGIN], lines: [line(3, 'c'), line(2, 'b')] }, { lines: [line(1, 'a')] }];
  assert.equal((await fake.swarm(['logs', '--raw', '-n', '3', '--since', '1h', 'shop_web'])).out, 'a\nb\nc\n');
  assert.deepEqual([asked()[0]?.newest_first, asked()[0]?.task_limit], [true, 3]);
});

test('search: --follow continues with the live lines that match, and repeats none', async (t) => {
  const { fake } = await shop(t);
  fake.logs = [{ lines: [line(1, 'error one'), line(2, 'fine'), line(3, 'error two')] }];
  assert.equal(
    (await fake.swarm(['logs', '--raw', '-f', '--grep', 'error', 'shop_web'])).out,
    'error one\nerror two\n',
  );
});

test('search: a missing node fails the command, and a gap is a note', async (t) => {
  const { fake } = await shop(t);
  const search = () => fake.swarm(['logs', '--raw', '--since', '1h', 'shop_web'], {});
  const found = { origins: [ORIGIN], lines: [line(1, 'a')] };
  fake.search = () => [{ missing: [{ node_id: 'n2', message: 'node h2 is down' }] }, found];
  assert.deepEqual(await search(), { code: 1, out: 'a\n', err: 'node h2 is down\n' });
  fake.search = () => [{ gaps: [{ ...ORIGIN, since: at(0), until: at(1), cause: 'disk_full' }] }, found];
  const { code, err } = await search();
  assert.equal(code, 0);
  assert.match(err, /^Note: lines of shop_web on host-1 from .+ to .+ are missing: the node's disk was full\n$/);
});

test('search: for what was removed, the error has a command that works', async (t) => {
  const { fake } = await shop(t, { isRemoved: true });
  for (const command of ['logs shop_web', 'service logs shop_web', 'stack logs shop']) {
    const { code, err } = await fake.swarm(command.split(' '));
    assert.equal(code, 1);
    const advice = /it was removed at .* run "swarm (.*--since 3d.*)"/.exec(err)?.[1] ?? assert.fail(err);
    assert.match((await fake.swarm(advice.split(' '))).out, /web\.2\.old@host-1 +\| error one\n$/);
  }
});

test('search: what the timeline has forgotten is found by its lines, and a wrong name is an error', async (t) => {
  const { fake } = await shop(t, { isRemoved: true });
  fake.timeline = () => ({ entries: [] });
  const found = [{ origins: [ORIGIN], lines: [line(1, 'a')] }];
  fake.search = ({ scope }) => (scope?.service_names.includes('shop_web') ? found : []);
  for (const ref of ['shop_web', 'shop_web.2', 'shop_web.2.old'])
    assert.equal((await fake.swarm(['logs', '--raw', '--grep', 'a', ref])).out, 'a\n');
  assert.match((await fake.swarm(['logs', '--grep', 'a', 'nope'])).err, /task or service nope not found/);
});

test('search: wrong flags are refused before anything is asked', async (t) => {
  const { fake } = await shop(t);
  const refusals = {
    '--grep (a --grep b)': /the pattern is invalid/,
    '-i': /--ignore-case.*--grep/,
    '--purge --since 1h': /--since.*--purge/,
    '--force': /--force.*--purge/,
  };
  for (const [flags, why] of Object.entries(refusals))
    assert.match((await fake.swarm(['logs', ...flags.split(' '), 'shop_web'])).err, why);
  assert.deepEqual([...fake.sent('SearchLogs'), ...fake.sent('PurgeLogs')], []);
});

test('purge: it asks first, covers removed services of a stack, and names the nodes that are left', async (t) => {
  const { fake } = await shop(t, { isRemoved: true });
  assert.equal((await fake.swarm(['stack', 'logs', '--purge', 'shop'])).code, 1);
  assert.deepEqual(fake.sent('PurgeLogs'), []);
  fake.unpurged = [{ node_id: 'n2', message: 'node h2 is down' }];
  const { code, err } = await fake.swarm(['stack', 'logs', '--purge', '--force', 'shop']);
  assert.deepEqual(fake.sent('PurgeLogs'), [{ service_names: ['shop_web'] }]);
  assert.deepEqual([code, err], [1, 'Warning: node h2 is down. It purges its lines when it is back.\n']);
});
