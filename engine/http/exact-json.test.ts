import assert from 'node:assert/strict';
import test from 'node:test';
import { parseExactJson } from './exact-json.js';

test('exact json: long numbers stay exact, and strings stay strings', () => {
  const texts = ['{"a":9223372036854775807,"b":-1,"c":"9223372036854775807","d":[1.5,"\\"\\\\"]}'];
  texts.push('[0.1234567890123456,-1234567890.5,0.12345678901234566,12345678901234567890]');
  for (const text of texts) assert.equal(JSON.stringify(parseExactJson(text)), text);
});
