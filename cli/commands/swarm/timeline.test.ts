import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { makeTimelineEntry } from '../../../manager/monitoring/timeline/entry.js';
import { matchesQuery, parseTimelineQuery } from '../../../manager/monitoring/timeline/query.js';
import type { TimelineNote } from '../../../model/timeline/types.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';

const NIGHT = ['--since', '2026-01-30T00:00:00Z', '--until', '2026-02-01T00:00:00Z'];

async function swarmWith(t: TestContext, notes: TimelineNote[], { no_majority = false } = {}) {
  const all = notes.map((note, i) => makeTimelineEntry({ ...note, key: String(100 + i) }));
  const fake = await FakeSwarm.start();
  fake.timeline = (request) => ({
    entries: all.filter((entry) => matchesQuery(parseTimelineQuery(request), entry)),
    no_majority,
  });
  t.after(() => fake.stop());
  return (...args: string[]) =>
    fake.swarm(['timeline', ...args], { env: { SWARM_HOST: fake.host, TZ: 'Europe/Berlin' } });
}

const at = (clock: string) => ({ time: `2026-01-30T${clock}:00.000Z` });
const shop = { subject: { kind: 'stack', name: 'shop' }, stack: 'shop', author: 'ana', deploy: 4 };
const web = { subject: { kind: 'service', name: 'shop_web' }, stack: 'shop', service: 'shop_web' };
const task = { ...web, subject: { kind: 'task', name: 'shop_web.1' }, node: 'h2' };
const crash = { ...task, type: 'task.failed', facts: { error: 'task: non-zero exit (137): out of memory' } } as const;
const h2 = { subject: { kind: 'node', name: 'h2' }, node: 'h2' };
const limit = { key: 'deploy.resources.limits.memory', old: '512M', new: '128M' };

const night: TimelineNote[] = [
  { ...at('21:00'), ...web, type: 'service.created', facts: { image: 'web:1@sha256:ab' }, differences: [limit] },
  { ...at('22:00'), ...shop, type: 'deploy.started' },
  { ...at('22:00'), ...shop, ...web, type: 'service.updated', revision: 7, differences: [limit] },
  { ...at('22:01'), ...crash },
  { ...at('22:01'), ...task, type: 'task.last_lines', log_lines: ['1', '2', '3', '4', '5', 'Killed'] },
  { ...at('22:02'), ...shop, type: 'deploy.failed', facts: { message: 'shop_web keeps failing' } },
  { ...at('22:30'), ...crash, repeats: 11, last_time: at('22:31').time },
  { ...at('23:05'), ...h2, type: 'node.down', facts: { message: 'no heartbeat' } },
  { ...at('23:10'), ...crash, node: 'h3', repeats: 1, last_time: at('23:11').time },
  { ...at('23:12'), type: 'gap', last_time: at('23:14').time },
  { ...at('23:15'), ...h2, type: 'node.back', facts: { down_since: at('23:05').time } },
  { ...at('23:20'), ...web, type: 'service.scaled', author: 'bob', facts: { from: '3', to: '1' } },
  { ...at('23:21'), ...crash },
];

test('timeline: it tells a night in local time, with a deploy as one item and repeats counted', async (t) => {
  const timeline = await swarmWith(t, night);
  const { out, err } = await timeline(...NIGHT);
  assert.equal(err, '');
  assert.equal(
    out,
    `Friday, 2026-01-30 (UTC+01:00)
22:00:00   service shop_web was created with image web:1
23:00:00   ana deployed stack shop (revision 4)
23:00:00     service shop_web was updated (revision 7)
               deploy.resources.limits.memory: 512M -> 128M
23:01:00 !   shop_web.1 failed on h2: non-zero exit (137): out of memory
               1 earlier line (--details)
               | 2
               | 3
               | 4
               | 5
               | Killed
23:02:00 !   the deploy of shop failed: shop_web keeps failing
23:30:00 ! shop_web failed 14 times: non-zero exit (137): out of memory (until 2026-01-31 00:11:00)

Saturday, 2026-01-31 (UTC+01:00)
00:05:00 ! node h2 went down: no heartbeat
00:12:00   entries may be missing here: no manager has supplied them (until 00:14:00)
00:15:00 + node h2 came back after 10m0s
00:20:00   bob scaled service shop_web from 3 to 1
00:21:00 ! shop_web.1 failed on h2: non-zero exit (137): out of memory
`,
  );
  const details = (await timeline(...NIGHT, '--details', 'shop_web')).out;
  assert.match(details, /with image web:1\n +deploy.resources.limits.memory: 128M\n/);
  assert.match(details, /ana updated service shop_web \(revision 7\) \(in deploy 4 of shop\)/);
  assert.match(details, /\| 1\n/);
});

test('timeline: it shows one kind with the gaps, and refuses a day that does not exist', async (t) => {
  const timeline = await swarmWith(t, night);
  const { out } = await timeline(...NIGHT, '--kind', 'nodes', '--format', '{{.Type}}');
  assert.equal(out, 'node.down\ngap\nnode.back\n');
  assert.match((await timeline('--kind', 'node')).err, /one of changes, nodes, tasks, alerts/);
  assert.match((await timeline('--since', '2026-02-31T00:00:00Z')).err, /--since.*2026-02-31/);
});

test('timeline: it says why it has nothing, or may lack something', async (t) => {
  const timeline = await swarmWith(t, night);
  assert.match((await timeline(...NIGHT, 'web')).err, /did you mean "shop_web"/);
  const later = await timeline('--since', '2026-02-01T00:00:00Z', 'h2');
  assert.equal(later.err, 'h2 has no entries since 2026-02-01 01:00:00. Its latest is from 2026-01-31 00:21:00.\n');
  assert.match((await timeline('--since', '1d', '--until', '1d1h')).err, /--since 1d is later than --until 1d1h/);
  assert.match((await (await swarmWith(t, night, { no_majority: true }))(...NIGHT)).err, /no contact with a majority/);
});

test('timeline: text of users is escaped for people, and unchanged for programs', async (t) => {
  const odd = '\x1b[2J\nForged';
  const timeline = await swarmWith(t, [
    { ...at('22:00'), ...web, type: 'service.updated', author: odd, differences: [{ key: odd, new: odd }] },
    { ...at('22:01'), ...task, type: 'task.last_lines', log_lines: [odd] },
  ]);
  const { out } = await timeline(...NIGHT);
  assert.equal(out.match(/\\x1b\[2J\\x0aForged/g)?.length, 4);
  assert.doesNotMatch(out, /[^\P{Cc}\n]/u);
  const [first = ''] = (await timeline(...NIGHT, '--format', 'json')).out.split('\n');
  assert.equal((JSON.parse(first) as { Text: string }).Text, `${odd} updated service shop_web`);
});

test('timeline: --problems leaves out what went well, and an outage has its span in local time', async (t) => {
  const facts = { from: at('23:30').time, to: at('23:32').time };
  const timeline = await swarmWith(t, [
    ...night,
    { ...at('23:32'), type: 'cluster.outage', facts, affected: ['shop_web'] },
    { ...at('23:33'), ...task, type: 'task.killed' },
  ]);
  const { out } = await timeline(...NIGHT, '--problems');
  assert.doesNotMatch(out, /created|updated|scaled|deployed/);
  assert.match(out, /\| Killed\n[^]*the deploy of shop failed[^]*node h2 came back/);
  assert.match(out, /! the swarm was down for 2m0s: it had no leader \(from 00:30:00 to 00:32:00\)\n/);
  assert.match(out, /! shop_web.1 was killed on h2: its host or engine has stopped\n$/);
});

test('timeline: the lines of a crash begin with the error above its stack trace', async (t) => {
  const frames = Array.from({ length: 8 }, (_, line) => `    at start (/app/main.js:${line}:1)`);
  const shown = async (log_lines: string[]): Promise<string> => {
    const lines: TimelineNote = { ...at('22:01'), ...task, type: 'task.last_lines', log_lines };
    return (await (await swarmWith(t, [{ ...at('22:01'), ...crash }, lines]))(...NIGHT)).out;
  };
  assert.match(
    await shown(['starting', 'Error: no database', ...frames, "  code: 'DOWN'", '}', '', 'Node.js v22.0.0']),
    /1 earlier line .*\n +\| Error: no database\n( +\| +at start.*\n){4} +8 later lines \(--details\)\n$/,
  );
  assert.match(await shown(['Error: retried', ...frames, 'a', 'b', 'c', 'giving up']), /\| giving up\n$/);
});
