import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { finished } from 'node:stream/promises';
import test from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { createTextFile, writeTar } from './write-tar.js';

test('writeTar: content of another size breaks the archive', async () => {
  for (const size of [0, 2, 4])
    await assert.rejects(buffer(writeTar((add) => add({ ...createTextFile('a', 'abc'), size }))), /Size mismatch/);
});

test('writeTar: the archive breaks with the error of the writer, and not that of the content', async () => {
  const content = new Readable({ read: () => void content.destroy(new Error('broken')) });
  const archive = writeTar((add) =>
    add({ name: 'a', size: 1, content }).catch(async (error: Error) => {
      await setImmediate();
      throw new Error(`the disk is ${error.message}`);
    }),
  );
  await assert.rejects(buffer(archive), /the disk is broken/);
});

test('writeTar: the content waits for a slow reader, and is closed when the reader leaves', async () => {
  for (const asContent of [(stream: Readable) => stream, (stream: Readable) => stream.iterator()]) {
    let pieces = 0;
    const source = new Readable({ read: () => void source.push(++pieces > 100 ? null : Buffer.alloc(2 ** 16)) });
    let added = Promise.resolve();
    const archive = writeTar((add) => (added = add({ name: 'a', size: 100 * 2 ** 16, content: asContent(source) })));
    await setImmediate();
    assert.ok(pieces > 0 && pieces < 10, `${pieces} pieces were read`);
    archive.destroy();
    await Promise.all([assert.rejects(added), assert.rejects(finished(source))]);
  }
});
