import assert from 'node:assert/strict';
import test from 'node:test';
import { encode, type RecordType } from 'dns-packet';
import { parseQuery, isReplyTo } from './message.js';

test('dns: a reply may change the case of the name, but not the type, whose number may be that of a letter', () => {
  const message = (kind: 'query' | 'response', name: string, type: number): Buffer =>
    encode({ id: 7, type: kind, questions: [{ name, type: `UNKNOWN_${type}` as RecordType }] });
  const query = parseQuery(message('query', 'web', 65));
  assert.ok(query && 'name' in query);
  assert.ok(isReplyTo(query, 7, message('response', 'WeB', 65)));
  assert.ok(!isReplyTo(query, 7, message('response', 'web', 97)));
});
