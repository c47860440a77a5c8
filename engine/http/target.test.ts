import assert from 'node:assert/strict';
import test from 'node:test';
import { parseRequestTarget } from './target.js';

test('target: an address with /node/ and no name after it is refused with the reason', () => {
  for (const path of ['/node/v1.41/containers/json', '/node//v1.41/info', '/node/_ping'])
    assert.throws(() => parseRequestTarget(path), /the address names no node: write \/node\/NAME/, path);
  for (const path of ['/node/h1/v1.41/info', '/node/h1/_ping', '/node/v1/info'])
    assert.match(parseRequestTarget(path).node ?? '', /^(h1|v1)$/, path);
});
