import assert from 'node:assert/strict';
import test from 'node:test';
import { hasSuggestion, suggestName, suggestWord } from './suggestion.js';

const known = ['web', 'worker', 'db', 'shop_api', 'blog_api', 'host-1', 'web.1', 'web.2'];

const cases: [word: string, question: string][] = [
  ['wbe', 'web'],
  ['WEB', 'web'],
  ['wrker', 'worker'],
  ['workerr', 'worker'],
  ['hsot-1', 'host-1'],
  ['ost-1', 'host-1'],
  ['a-host-1', 'host-1'],
  ['blgoapi', 'blog_api'],
  ['wbe.2', 'web.2'],
  ['web.7', ''],
  ['host-2', ''],
  ['cache', ''],
  ['d', ''],
  ['', ''],
  ['x'.repeat(100_000), ''],
];
for (const [word, name] of cases) {
  test(`"${word.slice(0, 20)}" suggests ${name || 'nothing'}`, () => {
    assert.equal(suggestWord(word, known), name && `: did you mean "${name}"?`);
  });
}

test('words at the same distance are all suggested, up to three', () => {
  assert.equal(suggestWord('cat', ['car', 'cut', 'dog']), ': did you mean "car" or "cut"?');
  assert.equal(suggestWord('cat', ['car', 'cut', 'cap', 'can']).split('"').length, 7);
  assert.equal(suggestWord('cat', ['car', 'cut', 'cap', 'can', 'Cat']), ': did you mean "Cat"?');
});

test('there is no suggestion among very many names', () => {
  const names = (count: number) => ['web', ...Array.from({ length: count - 1 }, (_, at) => `other-${at}`)];
  assert.equal(suggestName('wbe', names(2_000)), ': did you mean "web"?');
  assert.equal(suggestName('wbe', names(2_001)), '');
});

test('names are found without their stack or version', () => {
  assert.equal(suggestName('api', known), ': did you mean "shop_api" or "blog_api"?');
  assert.equal(suggestName('wbe', known), ': did you mean "web"?');
  assert.equal(suggestName('pw', ['pw.v2', 'pw.v10', 'pw.vault']), ': did you mean "pw.v10"?');
  assert.equal(suggestName('', [...known, 'shop_']), '');
});

test('an error with a suggestion is recognised by its end', () => {
  assert.ok(hasSuggestion(`service wbe not found${suggestWord('wbe', known)}`));
  assert.ok(!hasSuggestion('service wbe not found'));
});
