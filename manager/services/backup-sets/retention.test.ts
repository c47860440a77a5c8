// Tier: promises
import assert from 'node:assert/strict';
import test, { before } from 'node:test';
import { findEarlierBackups } from '../../../client/stack/backups.js';
import { localCall } from '../../../manager/testing/timeline.js';
import { DAY, formatRfc3339, HOUR, MINUTE, parseTime, type Millis } from '../../../lib/clock.js';
import { makeBackupSet } from '../../../proto/stack-backup-objects.js';
import type { BackupSet } from '../../../proto/types.js';
import { listSparedSets } from './retention.js';
import { DefaultWorld } from './testing/default-world.js';
import { prepareVirtualTime } from './testing/set-world.js';

before(() => prepareVirtualTime());

const count = (length: number): string[] => Array.from({ length }, (_, index) => `write ${index}`);

async function restore(world: DefaultWorld, choice: { at: string } | { set: string }): Promise<string[]> {
  await world.sets.beginRestore({ ...choice, accepted: { values: ['OLDER_DATA'] } });
  assert.match(await world.sets.result(), /^succeeded/);
  return world.sets.serving();
}

async function readDeployWarnings({ sets, cluster }: DefaultWorld): Promise<string> {
  const call = localCall();
  const api = {
    getCluster: () => Promise.resolve(cluster.view.cluster()!),
    listStackBackups: () => Promise.resolve({ stacks: sets.api.listRecords() }),
    listBackupSets: () => sets.api.list({ stack: 'shop', target: '' }, call.signal),
  };
  const request = { stack: 'shop', wanted: { services: [], networks: [], secrets: [], configs: [] } };
  return (
    await sets.answer(findEarlierBackups({ ...cluster.options, cluster: api, call }, request, []))
  ).warnings.join();
}

test('a mistake that is noticed after three hours costs only the writes since the turn before it', async () => {
  const world = await DefaultWorld.withSet();
  await world.turns('good');
  const at = formatRfc3339(world.cluster.clock.now());
  await world.turns(...count(12));
  assert.deepEqual(await restore(world, { at }), ['app:1 good']);
});

for (const [name, text] of Object.entries({
  'a requested set': 'wanted',
  'an unchanged set that was requested': 'first',
}))
  test(`${name} outlives the schedule`, async () => {
    const world = await DefaultWorld.withSet();
    if (text !== 'first') await world.write(text);
    await world.sets.backUp();
    const set = world.sets.record().status.last_snapshot;
    await world.turns(...count(18));
    assert.deepEqual(await restore(world, { set }), [`app:1 ${text}`]);
  });

test('the last set of a removed stack outlives the schedule of the next stack of that name', async () => {
  const world = await DefaultWorld.withSet();
  const set = world.sets.record().status.last_snapshot;
  await world.cluster.remove('shop_a');
  await world.pass(2 * HOUR);
  assert.match(await readDeployWarnings(world), RegExp(`stays until .* "swarm stack restore --set ${set} shop"`));
  await world.deploy({ a: 'h1' });
  await world.turns(...count(18));
  assert.deepEqual(await restore(world, { set }), ['app:1 first']);
});

test('a removed stack keeps a requested set for 14 days, and then leaves nothing behind', async () => {
  const world = await DefaultWorld.withSet();
  const { view } = world.cluster;
  await world.sets.backUp();
  await world.cluster.remove('shop_a');
  await world.pass(13 * DAY);
  assert.deepEqual(world.copies(), { h2: ['first'] });
  await world.pass(2 * DAY);
  assert.deepEqual([view.heldRepositories.size, view.stackBackups.size], [0, 0]);
});

/** Makes sets at these times, and keeps only the spared ones. Returns the worst loss of a mistake, by its age. */
function simulate(times: readonly Millis[]): { kept: number; loss: (maxAge: Millis) => Millis } {
  let sets: BackupSet[] = [];
  for (const time of times)
    sets = listSparedSets(
      [...sets, makeBackupSet({ target: '(built-in)', time: formatRfc3339(time) })],
      undefined,
      time,
    ).sort((a, b) => parseTime(a.time) - parseTime(b.time));
  const kept = sets.map(({ time }) => parseTime(time));
  const findLoss = (moment: Millis): Millis => {
    const restored = kept.findLast((time) => time < moment) ?? -Infinity;
    // The data stayed as in that set until the turn before the next one.
    return moment - Math.max(restored, times.find((time) => time > restored)! - 15 * MINUTE);
  };
  const loss = (maxAge: Millis): Millis =>
    Math.max(...Array.from({ length: maxAge / MINUTE + 1 }, (_, age) => findLoss(times.at(-1)! - age * MINUTE)));
  return { kept: kept.length, loss };
}

const TURNS = Array.from({ length: 200 }, (_, turn) => 100 * DAY + (5 + 15 * turn) * MINUTE + (turn % 7) * 1000);

for (const [name, times] of Object.entries({
  'each turn': TURNS,
  'turns and sets between them': [...TURNS, ...TURNS.filter((_, turn) => turn % 3 === 0).map((at) => at + 8 * MINUTE)],
  'some turns': TURNS.filter((_, turn) => turn % 11 < 3),
}))
  test(`with sets at ${name}, a mistake costs 15 minutes for three hours, and an hour for a day`, () => {
    const { kept, loss } = simulate(times.toSorted((a, b) => a - b));
    assert.ok(loss(3 * HOUR) <= 16 * MINUTE, `${loss(3 * HOUR) / MINUTE} minutes`);
    assert.ok(loss(DAY) <= HOUR + MINUTE, `${loss(DAY) / MINUTE} minutes`);
    assert.ok(kept <= 50, `${kept} sets`);
  });
