import assert from 'node:assert/strict';
import test from 'node:test';
import { checkPromises } from './promises.js';

const README = '## What you get\n\n- **It lasts.** Long.\n\n## Limits\n\n- **It is young.**\n';
const PROOF = '// Promise: It lasts\n// Failure: a crash\n';
const UNPROVED = 'README.md:3: no scenario that CI runs begins with "// Promise: It lasts"';

const check = (tests: Record<string, string>, readme = README): string[] =>
  checkPromises(Object.entries({ 'README.md': readme, ...tests }).map(([path, text]) => ({ path, text }))).map(
    ({ path, line, message }) => `${path}:${line}: ${message}`,
  );

test('promises: each needs a scenario that CI runs', () => {
  for (const tier of ['main', 'promises']) assert.deepEqual(check({ 'a.e2e.ts': `// Tier: ${tier}\n${PROOF}` }), []);
  assert.match(check({ 'a.e2e.ts': `// Tier: rest\n${PROOF}` }).join(), /must stay in CI.*no scenario/);
  assert.deepEqual(check({ 'a.test.ts': PROOF }), [UNPROVED]);
  assert.match(check({}, '## Features\n\n- **It lasts.**\n').join(), /has no points/);
});

test('promises: a scenario names a promise of the README, and its failure', () => {
  assert.match(check({ 'a.e2e.ts': '// Tier: main\n// Promise: It lasts\n' }).join(), /what goes wrong.*no scenario/);
  assert.match(check({ 'a.e2e.ts': '// Tier: main\n// Promise: It is young\n' }).join(), /not in README.md/);
});

test('promises: a scenario must say its tier, and a unit test may', () => {
  const wrong = { 'b.e2e.ts': '', 'c.e2e.ts': 'import "x";\n// Tier: main\n', 'd.test.ts': '// Tier: long\n' };
  const found = check({ 'a.e2e.ts': `// Tier: main\n${PROOF}`, 'e.test.ts': '', ...wrong });
  assert.deepEqual(
    found.map((line) => line.split(':')[0]),
    Object.keys(wrong),
  );
});
