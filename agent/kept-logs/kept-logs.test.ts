import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { DAY, HOUR, SECOND } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { measureFolderSize } from '../../lib/history/sealed-db.js';
import { toLogStamp } from '../../lib/log-stamp.js';
import { LogWorld } from '../testing/kept-logs.js';

const MIB = 2 ** 20;
const numbered = (from: number, count: number, width = 0): string[] =>
  Array.from({ length: count }, (_, i) => `line ${from + i}`.padEnd(width, '_'));
/** Lines that take about `bytes` after compression. */
const noise = (bytes: number): string[] =>
  Array.from({ length: bytes / 1024 }, () => randomBytes(1024).toString('base64'));
const causes = ({ gaps }: { gaps: { service_name: string; cause: string }[] }): string[] =>
  gaps.map(({ service_name, cause }) => `${service_name} ${cause}`);

test('kept logs: the last lines of a removed container are there after a crash', async (t) => {
  const world = await LogWorld.create(t);
  world.print('job', ['last words']);
  await world.remove('job');
  await world.crash();
  assert.deepEqual(await world.search(), { texts: ['last words'], gaps: [], missing: [], counts: [] });
});

test('kept logs: a container that its task has seen running is not inspected again', async (t) => {
  const world = await LogWorld.create(t);
  world.run('web', {}, { state: 'running', tty: false, logPath: 'log' });
  world.print('web', ['hello']);
  await world.untilFound('hello');
  assert.equal(world.inspections, 0);
});

test('kept logs: crashes between lines of one moment double none and lose none', async (t) => {
  const world = await LogWorld.create(t);
  const lines = numbered(0, 12_000, 100);
  for (let at = 0; at < lines.length; at += 3000) {
    world.print('web', lines.slice(at, at + 1500));
    world.print('web', lines.slice(at + 1500, at + 2900), 'stderr');
    await world.untilFound(lines[at + 2899] ?? '');
    world.clock.adjust(Date.UTC(2026, 0, 1) - world.clock.now());
    await world.crash(() => world.print('web', lines.slice(at + 2900, at + 3000)));
  }
  await world.untilFound(lines.at(-1) ?? '');
  const found = await world.search();
  assert.deepEqual([found.texts, found.gaps], [lines, []]);
});

for (const reaches of [true, false])
  test(`kept logs: a failed write that ${reaches ? 'has' : 'has not'} reached the disk counts once`, async (t) => {
    const world = await LogWorld.create(t);
    world.print('web', ['one']);
    await world.untilFound('one');
    let failures = 0;
    world.onWrite = async (write) => {
      if (reaches || failures > 0) await write();
      if (failures++ === 0) throw swarmError('HISTORY_UNAVAILABLE', { dir: 'logs', detail: 'I/O error' });
    };
    await world.written();
    world.print('web', ['two']);
    await world.remove('web');
    await world.crash();
    assert.ok(failures > 1);
    assert.deepEqual((await world.search()).texts, ['one', 'two']);
  });

test('kept logs: lines that the engine has dropped while the node was stopped are a gap', async (t) => {
  const world = await LogWorld.create(t);
  const log = world.run('web');
  const since = toLogStamp(world.clock.now());
  world.print('web', ['one']);
  await world.untilFound('one');
  await world.restart(async () => {
    for (const text of ['two', 'three']) {
      await world.clock.advance(HOUR);
      world.print('web', [text]);
    }
    log.dropped = 2;
  });
  const gap = { node_id: 'n1', service_name: 'web', cause: 'rotated', since, until: toLogStamp(world.clock.now()) };
  await world.untilFound('three');
  const found = await world.search();
  assert.deepEqual([found.texts, found.gaps], [['one', 'three'], [gap]]);
});

for (const [fault, jumpTo] of [
  ['repeats lines', 1],
  ['repeats the last line', 2],
  ['skips lines', 4],
] as const)
  test(`kept logs: each line is kept once if the engine's stream ${fault}`, async (t) => {
    const world = await LogWorld.create(t);
    const log = world.run('web');
    const start = world.clock.now();
    const lines = numbered(0, 5).map((text, i) => {
      return { timestamp: toLogStamp(start + 100 * (i + 1)), stream: 'stdout', data: Buffer.from(text) } as const;
    });
    while (world.readings === 0) await world.search();
    // The third line arrives late.
    for (const [i, wait] of [100, 100, SECOND].entries()) {
      await world.clock.advance(wait);
      log.lines.push(...lines.slice(i, i + 1));
      world.print('web', []);
      await world.untilFound(`line ${i}`);
    }
    log.lines.push(...lines.slice(3));
    log.jumpTo = jumpTo;
    world.print('web', []);
    await world.untilFound('line 4', SECOND);
    assert.deepEqual((await world.search()).texts, numbered(0, 5));
  });

test('kept logs: a flood loses its own oldest lines, and the folder stays near the limit', async (t) => {
  const world = await LogWorld.create(t);
  world.obey({ retention: { max_age: 0, max_bytes: MIB, off: false } });
  world.print('quiet', ['older than the flood']);
  await world.remove('quiet');
  world.print('flood', ['first', ...noise(4 * MIB), 'last']);
  await world.untilFound('last');
  await world.restart();
  assert.deepEqual(await world.search({ service: 'quiet' }).then(({ texts, gaps }) => [texts, gaps]), [
    ['older than the flood'],
    [],
  ]);
  const flood = await world.search({ service: 'flood' });
  assert.deepEqual([flood.texts.includes('first'), flood.texts.at(-1)], [false, 'last']);
  assert.ok(flood.texts.length > 600, `${flood.texts.length} lines`);
  assert.deepEqual(causes(flood), ['flood evicted']);
  assert.ok((await measureFolderSize(world.dir)) < 2.5 * MIB);
});

test('kept logs: lines leave the disk after 14 days', async (t) => {
  const world = await LogWorld.create(t);
  world.print('old', [...noise(MIB), 'old']);
  await world.untilFound('old');
  await world.remove('old');
  await world.restart(() => world.clock.adjust(13 * DAY));
  world.print('new', ['new']);
  await world.remove('new');
  assert.deepEqual((await world.search({ newest_first: true, limit: 2 })).texts, ['new', 'old']);
  world.clock.adjust(DAY);
  await world.clock.advance(HOUR);
  assert.deepEqual((await world.search()).texts, ['new']);
  assert.ok((await measureFolderSize(world.dir)) < MIB / 10);
});

test('kept logs: a purge leaves nothing on the disk, and is never taken back', async (t) => {
  const world = await LogWorld.create(t);
  const secret = randomBytes(20_000); // what does not compress is stored as it is
  const isOnDisk = async (): Promise<boolean> => {
    const files = await Promise.all((await readdir(world.dir)).map((name) => readFile(join(world.dir, name))));
    return files.some((bytes) => bytes.includes(secret.subarray(1000, 1016)));
  };
  world.run('web', { lines: [{ timestamp: toLogStamp(world.clock.now()), stream: 'stdout', data: secret }] });
  world.print('web', ['before']);
  world.print('db', ['other']);
  await world.untilFound('before');
  await world.written();
  assert.ok(await isOnDisk());
  const purges = [{ service_name: 'web', until: toLogStamp(world.clock.now()) }];
  world.print('web', ['after']);
  await world.untilFound('after');
  await world.written();
  await world.kept.calls['logs-purge']({ purges }, world.call());
  assert.ok(!(await isOnDisk()));
  await world.crash();
  world.obey({ purges: [] });
  assert.deepEqual((await world.search()).texts, ['other', 'after']);
});

test('kept logs: a service that is turned off leaves the disk, and is searched in the engine', async (t) => {
  const world = await LogWorld.create(t);
  world.print('web', [...noise(MIB), 'one']);
  await world.untilFound('one');
  world.obey({ unkept_service_ids: ['web'] });
  world.print('web', ['two']);
  assert.deepEqual((await world.search({ pattern: '^(one|two)$' })).texts, ['one', 'two']);
  await world.written();
  assert.ok((await measureFolderSize(world.dir)) < MIB / 10);
  world.obey({});
  await world.untilFound('two');
  await world.remove('web');
  assert.deepEqual((await world.search({ pattern: '^(one|two)$' })).texts, ['one', 'two']);
});

test('kept logs: a full disk is a gap, until there is room again', async (t) => {
  const world = await LogWorld.create(t);
  await world.search();
  world.freeBytes = 0;
  const lines = numbered(0, 5000, 100);
  world.print('web', lines);
  while ((await world.search()).gaps.length === 0) await world.clock.advance(100);
  assert.deepEqual(causes(await world.search()), ['web disk_full']);
  world.freeBytes = Infinity;
  await world.untilFound(lines.at(-1) ?? '', SECOND);
  const found = await world.search();
  assert.deepEqual([found.texts, found.gaps], [lines, []]);
});

test('kept logs: a full disk does not delay the removal of a container', async (t) => {
  const world = await LogWorld.create(t);
  await world.search();
  world.freeBytes = 0;
  world.print('web', numbered(0, 5000, 100));
  await world.remove('web'); // no time passes
  const found = await world.search();
  assert.deepEqual([found.texts[0], causes(found)], [numbered(0, 1, 100)[0], ['web disk_full']]);
});

test('kept logs: a damaged store begins again, says so, and leaves no copy that a purge would miss', async (t) => {
  const world = await LogWorld.create(t);
  world.print('web', ['one']);
  await world.untilFound('one');
  await world.restart(() => writeFile(join(world.dir, 'CURRENT'), 'nonsense'));
  await world.untilFound('one', SECOND);
  assert.deepEqual(causes(await world.search()), [' lost']);
  assert.deepEqual(await readdir(dirname(world.dir)), ['logs']);
});

test('kept logs: requests are kept apart from the lines of tasks', async (t) => {
  const world = await LogWorld.create(t);
  const request = { timestamp: toLogStamp(world.clock.now()), data: Buffer.from('GET / 200') };
  world.kept.addRequests({ service_id: 'web', service_name: 'web', stack: '' }, [request]);
  world.print('web', ['one']);
  await world.remove('web');
  await world.crash();
  assert.deepEqual((await world.search({ requests: true })).texts, ['GET / 200']);
  assert.deepEqual((await world.search()).texts, ['one']);
});

test('kept logs: rotated files that are cleared before they were read leave a gap', async (t) => {
  const world = await LogWorld.create(t);
  world.files.set('log', 1).set('log.1', 1);
  const log = world.run('web');
  const printedBefore = (seconds: number, text: string) =>
    log.lines.push({
      timestamp: toLogStamp(world.clock.now() - seconds * 1000),
      stream: 'stdout',
      data: Buffer.from(text),
    });
  printedBefore(30, 'read');
  await world.untilFound('read');
  printedBefore(20, 'cleared');
  printedBefore(10, 'left');
  world.files.delete('log.1');
  log.dropped = log.jumpTo = 2;
  world.print('web', []);
  await world.untilFound('left', 1000);
  const { texts, gaps } = await world.search();
  assert.deepEqual([texts, gaps.map(({ cause }) => cause)], [['read', 'left'], ['rotated']]);
});

test('kept logs: a sealed value is neither stored nor matched, and lines wait until the node knows it', async (t) => {
  const world = await LogWorld.create(t);
  const asked = new Set<string>();
  world.findLogRedaction = (id) => {
    asked.add(id);
    throw swarmError('LOG_WITHHELD', {});
  };
  world.run('db', { variables: ['PW'] });
  world.print('db', ['denied: hunter22']);
  world.print('web', ['hello']);
  await world.written();
  const withheld = await world.search();
  assert.deepEqual([withheld.texts, [...asked]], [['hello'], ['db']]);
  assert.match(withheld.missing.join(), /lacks lines of db.1.db: .* cannot redact/);

  world.findLogRedaction = () => ({ redact: (line) => line.replace('hunter22', '${stored:PW}'), tty: false });
  world.kept.resume();
  while ((await world.search({ service: 'db' })).texts.length === 0) await world.clock.advance(100);
  for (const off of [false, true]) {
    world.obey({ retention: { max_age: 0, max_bytes: MIB, off } });
    const { texts, missing } = await world.search({ service: 'db' });
    assert.deepEqual([texts, missing], [['denied: ${stored:PW}'], []]);
    assert.deepEqual((await world.search({ pattern: 'hunter' })).texts, []);
  }
});
