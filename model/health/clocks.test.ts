import assert from 'node:assert/strict';
import test from 'node:test';
import { DAY, HOUR, formatRfc3339, SimClock, SystemClock, type Millis } from '../../lib/clock.js';
import { SeededRandom } from '../../lib/random.js';
import { runInSlices } from '../../lib/slices.js';
import { createRoot } from '../../manager/access/ca/issue.js';
import { forge } from '../../manager/testing/ca.js';
import { storeWith } from '../../manager/testing/store.js';
import { makeCluster, makeNode } from '../../proto/objects.js';
import { NO_SAMPLES } from './problem.js';
import { buildHealthReport } from './report.js';
import { computeAlertTimes } from './times.js';

const NOW = Date.UTC(2026, 5, 1);
const root = await createRoot('c', NOW, new SeededRandom(1));
const { certificatePem } = await forge(
  root,
  { nodeId: 'n', clusterId: 'c', role: 'worker' },
  { now: NOW, lifetime: 90 * DAY },
);

/** `ahead`: the errors of the clocks that h1 knows. Returns the title and first line of each trouble. */
async function status(ahead: Record<string, Millis>, down: string[] = [], downFor = 0): Promise<string> {
  const now = NOW + (ahead['h1'] ?? 0);
  const nodes = ['h1', 'h2', 'h3'].map((id) => {
    const status = down.includes(id)
      ? ({ state: 'down', down_since: formatRfc3339(now - downFor) } as const)
      : ({ state: 'ready' } as const);
    const object = makeNode({ id, status, certificate: { certificate: Buffer.from(certificatePem) } });
    return { action: 'create', kind: 'node', object } as const;
  });
  const { view } = await storeWith(new SimClock(NOW), [
    { action: 'create', kind: 'cluster', object: makeCluster({ id: 'c' }) },
    ...nodes,
  ]);
  const clocks = { ownId: 'h1', getNodeTime: (id: string) => (id in ahead ? NOW + ahead[id]! : undefined) };
  const facts = { view, now, times: computeAlertTimes(undefined), samples: { ...NO_SAMPLES, clocks } };
  const { troubles } = await runInSlices(buildHealthReport(facts), new SystemClock());
  return troubles.map(({ title, problems }) => `${title}: ${problems[0]?.text}`).join('\n');
}

test('clocks: the host that disagrees with the others is named, with both readings', async () => {
  assert.equal(await status({ h1: 0, h2: 30_000, h3: 0 }), '');
  assert.equal(
    await status({ h1: 0, h2: 3 * HOUR, h3: 0 }),
    'the clock of h2 seems wrong: the clock of h2 says 2026-06-01 03:00 UTC, 3 hours ahead of that of h1 (2026-06-01 00:00 UTC)',
  );
  assert.match(await status({ h1: 3 * HOUR, h2: 0, h3: 0 }), /^the clock of h1 seems wrong.*$/);
  assert.match(await status({ h1: -400 * DAY, h2: -400 * DAY, h3: 0 }), /^the clock of h1 .* behind that of h3.*$/);
});

test('clocks: a clock explains the nodes that it locks out, and no others', async () => {
  assert.match(await status({ h1: 0, h2: -400 * DAY, h3: 0 }, ['h2']), /^the clock of h2 seems wrong.*$/);
  assert.match(await status({ h1: -400 * DAY }, ['h1', 'h2', 'h3']), /^the clock of h1 .* is not valid before.*$/);
  assert.match(await status({ h1: 400 * DAY }, ['h2', 'h3']), /^the clock of h1 .* of h2 expired at.*$/);
  assert.match(await status({ h1: 400 * DAY }, ['h2'], 399 * DAY), /^node h2 is down.*$/);
  assert.match(await status({ h1: 0, h2: -400 * DAY }, ['h2', 'h3']), /^node h3 is down/m);
});
