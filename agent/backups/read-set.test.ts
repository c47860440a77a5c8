import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import { readSetArchive } from './read-set.js';

/** Its restic prints the snapshot's id, and then `rest`. */
function createReader(rest: () => Promise<string>) {
  const reader = {
    runs: 0,
    container: {},
    stream: (args: readonly string[]) =>
      async function* () {
        reader.runs++;
        yield Buffer.from(args.at(-2) ?? '');
        yield Buffer.from(await rest());
      },
    read: (snapshot: string): Promise<string> => text(readSetArchive(reader, snapshot, new AbortController().signal)),
  };
  return reader;
}

test('read-set: a container runs restic once for the same small set', async () => {
  const reader = createReader(() => Promise.resolve('.tar'));
  assert.deepEqual([await reader.read('a'), await reader.read('a'), reader.runs], ['a.tar', 'a.tar', 1]);
  assert.deepEqual([await reader.read('b'), reader.runs], ['b.tar', 2]);
  reader.container = {};
  assert.deepEqual([await reader.read('b'), reader.runs], ['b.tar', 3]);
});

test('read-set: neither a large set nor a failed read is kept', async () => {
  const large = createReader(() => Promise.resolve('x'.repeat(2 ** 20)));
  assert.equal(await large.read('a'), await large.read('a'));
  const failing = createReader(() => Promise.reject(new Error('damaged')));
  await assert.rejects(failing.read('a'), /damaged/);
  await assert.rejects(failing.read('a'), /damaged/);
  assert.deepEqual([large.runs, failing.runs], [2, 2]);
});
