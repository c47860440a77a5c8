import assert from 'node:assert/strict';
import test from 'node:test';
import { Pattern } from './pattern.js';
import { searchFor } from './search.js';

// prettier-ignore
const PATTERNS = [
  'a', 'a|b|c1', '^a', 'b$', '^$', 'a*', '(a|b)+c', '(?:ab){2}', 'a{2,}', '^a{1,2}b', 'a+?b', '(a*)*b', '(|a)b', '[^a ]+1',
  '\\d\\s\\w', '\\bb\\b', 'a\\B', '[\\]a-b]{3}', '(?<name>A)B', '\\x61\\u0062', 'a.c', '\\.', 'a{', '😀', '^(a|ab)(c|b1)?$',
];

test('patterns: they find what the regular expressions of JavaScript find', () => {
  let texts = [''];
  for (let length = 0; length < 4; length++)
    texts = ['', ...texts.flatMap((text) => [...'abc1 '].map((each) => text + each))];
  for (const source of PATTERNS) {
    const [own, native] = [new Pattern(source), new RegExp(source, 'i')];
    for (const text of [...texts, 'a.b', 'a{', 'x😀', 'AB]'])
      assert.equal(own.test(text), native.test(text), `${source} in "${text}"`);
  }
});

test('patterns: those that would take JavaScript for ever end', () => {
  for (const source of ['(a+)+$', '(a|a)*b', '.*.*.*.*.*.*b'])
    assert.equal(new Pattern(source).test(`${'a'.repeat(5_000)}!`), false);
});

test('search: ranges cover each match, and plain text has no special characters', () => {
  const ranges = (query: string, isPattern: boolean, text: string): string | undefined =>
    searchFor(query, isPattern).search?.ranges(text).join(' ');
  assert.equal(ranges('\\d+ ?ms', true, 'took 12 ms, then 345MS'), '5,10 17,22');
  assert.equal(ranges('x*', true, 'axxb'), '1,3');
  assert.equal(ranges('A.(', false, 'ab( a.('), '4,7');
});

test('search: a pattern that cannot be used says why', () => {
  const problem = (query: string): string => searchFor(query, true).problem ?? '';
  assert.match(problem('(a'), /not a complete/);
  for (const query of ['(?=a)', '(?<!a)b', '(a)\\1']) assert.match(problem(query), /not supported/);
  for (const query of ['a{999999999}', '((a{99}){99}){99}']) assert.match(problem(query), /too large/);
  assert.match(problem('('.repeat(5_000)), /too long/);
});
