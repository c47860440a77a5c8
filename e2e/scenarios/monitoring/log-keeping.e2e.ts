// Tier: rest
/** A node keeps each line once, or says that it has not: through kills, rotation, a flood and a full disk. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { asSoonAs, until } from '../../lab/run.js';
import { Cluster } from '../cluster.js';
import { foundLines } from './found-lines.js';

const STATE = '/var/lib/swarm';
const MIB = 2 ** 20;
const numbers = (first: number, last: number): string[] =>
  Array.from({ length: last - first + 1 }, (_, i) => String(first + i));

test('log keeping', async (t) => {
  const cluster = await Cluster.up(t, 2, 1);
  const { lab } = cluster;
  const shell = (script: string): Promise<string> => lab.must('h2', ['sh', '-c', script]);
  await cluster.waitLongForNodes();
  await shell(`mkdir -p ${STATE} && mount -t tmpfs -o size=260m tmpfs ${STATE}`);
  await lab.startSwarmd('h2');
  await cluster.join('h2', await cluster.token());

  const keptBytes = async (): Promise<number> =>
    parseInt((await lab.exec('h2', ['du', '-sb', `${STATE}/logs`])).stdout);
  /** Starts a service on h2. `print` runs a script whose output is that of the task. */
  const start = async (name: string, ...flags: string[]) => {
    const how = ['--constraint', 'node.hostname==h2', '--no-resolve-image', '--stop-grace-period', '0s'];
    await cluster.swarm('service', 'create', '--detach', '--name', name, ...how, ...flags, 'busybox', 'sleep', '1d');
    await cluster.until(`${name} runs`, () => cluster.running(name).length === 1);
    const { id } = must((await cluster.containers('h2', name))[0], 'a container');
    const print = (script: string): Promise<string> =>
      lab.must('h2', ['docker', 'exec', id, 'sh', '-c', `(${script}) >/proc/1/fd/1 2>/proc/1/fd/2`]);
    return { id, print };
  };
  const untilKept = (name: string, text: string): Promise<void> =>
    until(`"${text}" of ${name} is kept`, async () => {
      const { texts } = await foundLines(lab, name, { pattern: text });
      return texts.includes(text);
    });
  /** Afterwards, only the node's store has the lines. */
  const remove = async (name: string): Promise<void> => {
    await cluster.swarm('service', 'rm', name);
    await until(`${name} has no container`, async () => (await cluster.containers('h2', name)).length === 0);
  };

  await t.test('kills of swarmd while it writes double no line, and lose none', async () => {
    const { id, print } = await start('count');
    const some = 'seq $((n + 1)) $((n + 500)) | tee /proc/1/fd/2; n=$((n + 500)); usleep 100000';
    const printing = print(`n=0; until [ -e /tmp/enough ]; do ${some}; done; echo $n >/tmp/count; echo end`);
    for (let kills = 0; kills < 3; kills++) {
      await untilKept('count', '1');
      const before = await keptBytes();
      await asSoonAs('the node writes', async () => (await keptBytes()) !== before, { everyMs: 1 });
      await lab.kill('h2', 'swarmd');
      await lab.startSwarmd('h2');
    }
    await shell(`docker exec ${id} touch /tmp/enough`);
    await printing;
    const count = Number(await shell(`docker exec ${id} cat /tmp/count`));
    await untilKept('count', 'end');
    await remove('count');
    const out = await foundLines(lab, 'count', { stderr: false });
    assert.deepEqual(out, { texts: [...numbers(1, count), 'end'], gaps: [], missing: [] });
    assert.deepEqual((await foundLines(lab, 'count', { stdout: false })).texts, numbers(1, count));
  });

  await t.test('it follows a log that rotates or is truncated, and marks what rotated away unread', async () => {
    const small = ['--log-driver', 'json-file', '--log-opt', 'max-size=20k', '--log-opt', 'max-file=3'];
    const { id, print } = await start('turn', ...small);
    // Each part fills more than a file, and less than the engine keeps.
    for (let last = 400; last <= 2000; last += 400) {
      await print(`seq ${last - 399} ${last}`);
      await untilKept('turn', String(last));
    }
    assert.deepEqual(await foundLines(lab, 'turn'), { texts: numbers(1, 2000), gaps: [], missing: [] });

    await shell(`truncate -s 0 "$(docker inspect --format '{{.LogPath}}' ${id})"`);
    await print('seq 2001 2010');
    await untilKept('turn', '2010');
    // Some engines leave a hole in the file, and cannot read it any more.
    const cut = await foundLines(lab, 'turn');
    assert.deepEqual(cut.texts, [...numbers(1, 2000), ...numbers(4011 - cut.texts.length, 2010)]);
    if (cut.texts.length < 2010) assert.deepEqual(cut.gaps, ['rotated']);

    const since = new Date().toISOString();
    await lab.kill('h2', 'swarmd', 'SIGTERM');
    await print('seq 2011 9000');
    await lab.startSwarmd('h2');
    await untilKept('turn', '9000');
    await remove('turn');
    const { texts, gaps } = await foundLines(lab, 'turn', { since });
    assert.deepEqual([texts, gaps], [numbers(9001 - texts.length, 9000), ['rotated']]);
  });

  await t.test('a purge reaches the disk of a node that was down', async () => {
    const { print } = await start('leak');
    await print('head -c 6000000 /dev/urandom | base64 -w 1000; echo the-end');
    await untilKept('leak', 'the-end');
    await lab.kill('h2', 'swarmd', 'SIGTERM');
    const before = await keptBytes();
    await cluster.trySwarm('service', 'logs', '--purge', '--force', 'leak');
    await lab.startSwarmd('h2');
    await until('the lines have left the disk', async () => (await keptBytes()) < before - 5 * MIB);
    await remove('leak');
  });

  await t.test('a flood stays within the limit, has a gap, and costs a quiet service nothing', async () => {
    await cluster.swarm('update', '--keep-logs-size', '4MiB');
    const { print } = await start('flood');
    await print('echo the-start; head -c 20000000 /dev/urandom | base64 -w 1000; echo the-end');
    await untilKept('flood', 'the-end');
    await remove('flood');
    const flood = await foundLines(lab, 'flood', { pattern: 'the-' });
    assert.deepEqual([flood.texts, flood.gaps], [['the-end'], ['evicted']]);
    assert.ok((await keptBytes()) < 8 * MIB, `${await keptBytes()} bytes`);
    assert.deepEqual((await foundLines(lab, 'turn', {}, { limit: 2000 })).texts, numbers(1, 2000));
  });

  await t.test('a full disk stops the keeping but no task, and the node catches up afterwards', async () => {
    await shell(`cat /dev/zero >${STATE}/filler 2>/dev/null || true`);
    const { print } = await start('late');
    const before = await cluster.containers('h2', 'late');
    await print('seq 1 20000');
    await until('a search says so', async () => (await foundLines(lab, 'late')).gaps.includes('disk_full'));
    await shell(`rm ${STATE}/filler`);
    await untilKept('late', '20000');
    await until('it has caught up', async () => (await foundLines(lab, 'late')).missing.length === 0);
    assert.deepEqual(await cluster.containers('h2', 'late'), before);
    assert.deepEqual(await foundLines(lab, 'late'), { texts: numbers(1, 20000), gaps: [], missing: [] });
    assert.deepEqual((await foundLines(lab, 'turn', {}, { limit: 1 })).texts, ['1']);
  });
});
