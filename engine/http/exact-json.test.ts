import assert from 'node:assert/strict';
import test from 'node:test';
import { stringifyExactJson, parseExactJson } from './exact-json.js';

test('exact json: long numbers stay exact, and strings stay strings, even those that look like our mark', () => {
  const texts = ['{"a":9223372036854775807,"b":-1,"c":"9223372036854775807","d":[1.5,"\\"\\\\"]}'];
  texts.push('{"whole number 7":"whole number 5","b":"whole number whole number 12","c":"say \\"whole number 5"}');
  texts.push('[0.1234567890123456,-1234567890.5,0.12345678901234566,12345678901234567890]');
  for (const text of texts) assert.equal(stringifyExactJson(parseExactJson(text)), text);
});

test('exact json: no spelling of a string makes it a number, and invalid JSON stays invalid', () => {
  for (const text of ['["\\u0077hole number 5"]', '{"\\u00005":"\\u0000\\u00005","a":"\\u0000"}'])
    assert.deepEqual(JSON.parse(stringifyExactJson(parseExactJson(text))), JSON.parse(text));
  for (const text of ['{12345678901234567890 :1}', '[00000000000000000001]'])
    assert.throws(() => parseExactJson(text), SyntaxError);
});

test('exact json: long strings are read in one pass, also if they are cut off', () => {
  // With quadratic work, this would take hours.
  const quotes = '\\"'.repeat(2_000_000);
  assert.throws(() => parseExactJson(`{"Labels":{"a":"${quotes}`), SyntaxError);
  const text = `["${quotes}${'a'.repeat(10_000_000)}"]`;
  assert.ok(stringifyExactJson(parseExactJson(text)) === text);
});
