import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { interpolate as interpolateWith, type InterpolationResult } from './interpolate.js';
import { getVariable, type Environment } from '../origin.js';

const env = { SET: 'value', EMPTY: '', OTHER: 'other', UNDEFINED: undefined };

const interpolate = (text: string, values: Environment): InterpolationResult =>
  interpolateWith(text, (name) => getVariable(values, name));

const values: [template: string, expected: string][] = [
  ['no variables', 'no variables'],
  ['$SET', 'value'],
  ['${SET}', 'value'],
  ['a${SET}b$SET.c', 'avaluebvalue.c'],
  ['$SET-x', 'value-x'],
  ['$SETX', ''],
  ['${EMPTY}', ''],
  ['${UNDEFINED-d}', 'd'],
  ['${SET:-d}', 'value'],
  ['${EMPTY:-d}', 'd'],
  ['${NONE:-d}', 'd'],
  ['${SET-d}', 'value'],
  ['${EMPTY-d}', ''],
  ['${NONE-d}', 'd'],
  ['${NONE:-}', ''],
  ['${NONE:-a:-b?c+d}', 'a:-b?c+d'],
  ['${SET:-{"a":{"b":1}}}', 'value'],
  ['${NONE:-{"a":{"b":"$OTHER"}}}.', '{"a":{"b":"other"}}.'],
  ['${SET:-{}', 'value'],
  ['${NONE:-{}', '{'],
  ['${SET:?e}', 'value'],
  ['${SET?e}', 'value'],
  ['${EMPTY?e}', ''],
  ['${SET:+a}', 'a'],
  ['${EMPTY:+a}', ''],
  ['${NONE:+a}', ''],
  ['${SET+a}', 'a'],
  ['${EMPTY+a}', 'a'],
  ['${NONE+a}', ''],
  ['$$', '$'],
  ['$$SET', '$SET'],
  ['$${SET}', '${SET}'],
  ['$$$SET', '$value'],
  ['${NONE:-${SET}}', 'value'],
  ['${NONE:-${NEITHER:-${OTHER}!}}', 'other!'],
  ['${NONE-$SET$$}', 'value$'],
  ['${SET:+${OTHER}}', 'other'],
  ['${SET:-${NONE:?unused words do not insist}}', 'value'],
  ['${NONE+${NONE?nor here}}', ''],
  ['}{', '}{'],
  ['a $ b$', 'a $ b$'],
  ['$(date) $1 $? $', '$(date) $1 $? $'],
  ['${NONE:-$2y$05$abc}!', '$2y$05$abc!'],
  ['me:$apr1$a.b$SET/x $SET', 'me:$apr1$a.b$SET/x value'],
  ['$6$SET${SET}', '$6$SETvalue'],
  ['$argon2$SET', 'value'],
  ['${SET:-$(}', 'value'],
];

for (const [template, expected] of values) {
  test(`interpolate: ${template} gives "${expected}"`, () => {
    const result = interpolate(template, env);
    assert.equal('text' in result ? result.text : result.error, expected);
  });
}

const errors: [template: string, error: RegExp, dollar: number][] = [
  ['${NONE:?is needed}', /^required variable NONE is missing a value: is needed$/, 0],
  ['${EMPTY:?is needed}', /^required variable EMPTY is missing a value: is needed$/, 0],
  ['${NONE?}', /^required variable NONE is missing a value$/, 0],
  ['$SET ${NONE?for $OTHER}', /missing a value: for other$/, 1],
  ['${NONE:-${ALSO?e}}', /required variable ALSO/, 1],
  ['${}', /a variable name must follow/, 0],
  ['${1A}', /a variable name must follow/, 0],
  ['$$ ${SET', /after \$\{SET one of/, 2],
  ['${SET!x}', /after \$\{SET one of/, 0],
  ['${SET:x}', /after \$\{SET one of/, 0],
  ['${SET:-x', /the closing } is missing/, 0],
  ['${SET:+${OTHER}', /the closing } is missing/, 0],
];

test('interpolate: variables that are nested too deeply are refused, used or not', () => {
  for (const name of ['SET', 'NONE']) {
    const result = interpolate(`\${${name}:-`.repeat(5000) + '}'.repeat(5000), env);
    assert.ok('error' in result);
    assert.match(result.error, /nested more than 64 deep/);
  }
});

for (const [template, error, dollar] of errors) {
  test(`interpolate: ${template} is refused at dollar sign ${dollar}`, () => {
    const result = interpolate(template, env);
    assert.ok('error' in result, JSON.stringify(result));
    assert.match(result.error, error);
    assert.equal(result.at, dollar);
  });
}

test('interpolate: lists the variables without a value, and only those', () => {
  assert.deepEqual(interpolate('$NONE ${UNDEFINED} ${ALSO:-d} ${EMPTY} ${SET:-$UNUSED} ${Q:-$USED}', env), {
    text: '  d  value ',
    unset: ['NONE', 'UNDEFINED', 'USED'],
  });
});

test('interpolate: names of object methods are not variables', () => {
  assert.deepEqual(interpolate('$constructor${toString}', {}), { text: '', unset: ['constructor', 'toString'] });
});

test('interpolate: property: any text gives a result, never an exception', async () => {
  const piece = fc.constantFrom('$', '{', '}', ':', '-', '?', '+', 'SET', 'NONE', 'EMPTY', ' ', 'é');
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 30 }), (pieces) => {
      const result = interpolate(pieces.join(''), env);
      return 'text' in result || (result.error.length > 0 && result.at < pieces.filter((p) => p === '$').length);
    }),
    { numRuns: 2000 },
  );
});

test('interpolate: property: a text with all dollar signs doubled is restored', async () => {
  await fc.assert(
    fc.property(fc.string(), (text) => {
      assert.deepEqual(interpolate(text.replaceAll('$', '$$$$'), env), { text, unset: [] });
    }),
  );
});
