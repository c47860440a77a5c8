import assert from 'node:assert/strict';
import test from 'node:test';
import { checkNames } from './names.js';

const check = (files: Record<string, string>): string[] =>
  checkNames(Object.entries(files).map(([path, text]) => ({ path, text }))).map(
    ({ path, line, message }) => `${path}:${line}: ${message}`,
  );

test('names: a second exported type of one name is refused, and the message names the first', () => {
  for (const code of ['export interface Step {}', 'export type Step = 1;', 'export class Step {}'])
    assert.deepEqual(check({ 'model/a.ts': 'export interface Step {}', 'web/page/b.tsx': `\n${code}` }), [
      'web/page/b.tsx:2: exports the type Step, as model/a.ts does: give one of them a more specific name',
    ]);
});

test('names: private types, re-exports, generated code and tests may repeat a name', () => {
  const step = 'export interface Step {}';
  const files = {
    'model/a.ts': step,
    'model/b.ts': 'interface Step {}',
    'model/c.ts': "export type { Step } from './a.js';",
    'proto/gen/Step.ts': step,
    'model/testing/d.ts': step,
    'sim/e.ts': step,
  };
  assert.deepEqual(check(files), []);
});

test('names: a function that ends in "Of" is refused', () => {
  const code = 'function sizeOf() {}\nexport const nameOf = () => 1;\nconst getSize = () => 1;\nfunction oneOf() {}';
  assert.deepEqual(check({ 'lib/a.ts': code }), [
    'lib/a.ts:1: sizeOf ends in "Of": begin with a verb instead',
    'lib/a.ts:2: nameOf ends in "Of": begin with a verb instead',
  ]);
});
