import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import { replaceNameWithPattern } from './reproducible-context.js';

test('only the line of .dockerignore changes, wherever the pieces end', async () => {
  const archive = (line: string): string => `\0.dockerfile.09af\0FROM busybox\n\0.git\n\n${line}\n\0\0`;
  for (let length = 1; length < 70; length++) {
    const parts = archive('.dockerfile.09af').match(new RegExp(`.{1,${length}}`, 'gs')) ?? [];
    const pieces = Readable.from(parts.map((part) => Buffer.from(part)));
    assert.equal(await text(replaceNameWithPattern('.dockerfile.09af', pieces)), archive('.dockerfile.????'));
  }
});
