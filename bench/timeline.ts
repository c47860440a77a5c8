import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { formatRfc3339 } from '../lib/clock.js';
import { measureFolderSize } from '../lib/history/sealed-db.js';
import { generateId } from '../lib/id.js';
import { limits } from '../lib/limits.js';
import { SeededRandom } from '../lib/random.js';
import { writeNotes } from '../manager/store/origin.js';
import { TimelineWorld } from '../manager/testing/timeline.js';
import { deriveCommitEntries } from '../manager/monitoring/timeline/derive/commit.js';
import { TIMELINE_START } from '../manager/monitoring/timeline/keys.js';
import type { TimelineNote } from '../model/timeline/types.js';
import { makeTask } from '../proto/objects.js';

/*
 * Measures what the timeline costs one manager, in virtual time on a real disk: `npm run bench:timeline`. Times are
 * processor time of the whole process, including the threads that compress and write. Exit code 1 if the database
 * exceeds its bound, or a change is pushed out.
 */

const [MIB, DAY] = [2 ** 20, 24 * 3_600_000];
const SERVICES = 500;
/** What LevelDB may need beyond the budgets: its log, and replaced pages that it has not compacted yet. */
const SLACK_BYTES = 32 * MIB;

const random = new SeededRandom(1);
const world = await TimelineWorld.create();
const { clock, store } = world;
const copy = await world.start('manager');
const bytesOnDisk = (): Promise<number> => measureFolderSize(join(world.dir, 'manager'));

async function processorMs(work: () => Promise<unknown> | void): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

function about(): Pick<TimelineNote, 'subject' | 'stack' | 'service' | 'node'> {
  const service = `shop_service-${1000 + random.int(SERVICES)}`;
  const subject = { kind: 'task', id: generateId(random), name: `${service}.${1 + random.int(10)}` };
  return { subject, stack: 'shop', service, node: `host-${random.int(100)}` };
}
const failure = (): TimelineNote => ({
  ...about(),
  type: 'task.failed',
  facts: { state: 'failed', exit_code: '1', error: 'task: non-zero exit (1)' },
});
/** 4 KiB that hardly compress, which is the worst case. */
const lastLines = (): TimelineNote => ({
  ...about(),
  type: 'task.last_lines',
  log_lines: [randomBytes(3072).toString('base64')],
});
const change = (): TimelineNote => ({
  ...about(),
  type: 'service.updated',
  author: 'ana@laptop',
  differences: [{ key: 'image', old: generateId(random), new: generateId(random) }],
});
const some = (count: number, make: () => TimelineNote): TimelineNote[] => Array.from({ length: count }, make);

async function progress(): Promise<void> {
  const task = makeTask({ id: 't', status: { state: 'running' } });
  const commit = { index: 1, events: [{ action: 'update', kind: 'task', object: task, old: task } as const] };
  const count = 200_000;
  const ms = await processorMs(() => {
    for (let i = 0; i < count; i++) deriveCommitEntries(commit, { view: store.view, position: TIMELINE_START, now: 0 });
  });
  console.log(`a commit in which a task advances: ${((1000 * ms) / count).toFixed(2)} µs to find no entry`);
}

async function crashes(): Promise<void> {
  const [seconds, each] = [600, 50];
  const ms = await processorMs(async () => {
    for (let second = 1; second <= seconds; second++) {
      clock.adjust(1000);
      await writeNotes(store, ...some(each, failure));
      if (second % 2 === 0) await copy.flush();
    }
  });
  const share = (100 * ms) / (1000 * seconds);
  console.log(`${each} failed tasks a second: ${share.toFixed(2)}% of a core, with their transactions in two stores`);
}

/** Returns whether the bounds have held. */
async function month(): Promise<boolean> {
  const [days, turns, changesPerTurn] = [30, 20, 10];
  let most = 0;
  for (let turn = 0; turn < days * turns; turn++) {
    clock.adjust(DAY / turns);
    await writeNotes(store, ...some(changesPerTurn, change), ...some(250, failure), ...some(250, lastLines));
    await copy.flush();
    world.compact();
    most = Math.max(most, await bytesOnDisk());
  }
  const changes = (await copy.read({ types: ['service.updated'] })).length;
  const bound = limits.timeline_changes_bytes + limits.timeline_activity_bytes + SLACK_BYTES;
  console.log(
    `a month with 5,000 failures a day, each with 4 KiB of log lines: at most ${(most / MIB).toFixed(0)} MiB`,
  );
  console.log(`  of ${bound / MIB} MiB on the disk; ${changes} of ${days * turns * changesPerTurn} changes are kept`);
  return most <= bound && changes === days * turns * changesPerTurn;
}

async function reading(): Promise<void> {
  const request = { subjects: ['shop_service-1007'], since: formatRfc3339(clock.now() - DAY) };
  const ms = await processorMs(() => copy.read(request));
  console.log(`the last of these days for one service: read in ${ms.toFixed(0)} ms`);
}

try {
  await progress();
  await crashes();
  if (!(await month())) process.exitCode = 1;
  await reading();
} finally {
  await world.close();
}
