import assert from 'node:assert/strict';
import test from 'node:test';
import { findSwarmError, ignoreCodes, swarmError, tryCall } from './errors.js';

test('errors: handlers ignore only expected errors, and rethrow bugs', () => {
  const expected = swarmError('CANCELLED', { why: 'a test' });
  const bug = new TypeError('a bug');
  const failWith = (error: Error) => (): never => {
    throw error;
  };
  assert.deepEqual([tryCall(() => 1), tryCall(failWith(expected))], [1, undefined]);
  assert.throws(() => tryCall(failWith(bug)), bug);
  assert.equal(tryCall(failWith(expected), ignoreCodes('NOT_FOUND', 'CANCELLED')), undefined);
  assert.throws(() => tryCall(failWith(expected), ignoreCodes('NOT_FOUND')), expected);
  assert.deepEqual([findSwarmError(() => 1), findSwarmError(failWith(expected))], [undefined, expected]);
  assert.throws(() => findSwarmError(failWith(bug)), bug);
});
