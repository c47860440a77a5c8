import assert from 'node:assert/strict';
import test from 'node:test';
import { isLoopback } from './reach.js';

test('loopback addresses are told from others, and from text that only begins like one', () => {
  for (const address of ['127.0.0.1', '127.255.0.9', '::1', '0:0:0:0:0:0:0:1', '::ffff:127.0.0.1'])
    assert.ok(isLoopback(address), address);
  for (const address of ['', '128.0.0.1', '12.7.0.1', '127.example.com', '127.0.0.1:80', '::2'])
    assert.ok(!isLoopback(address), address);
});
