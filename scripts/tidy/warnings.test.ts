import assert from 'node:assert/strict';
import test from 'node:test';
import { WARNING_TABLE } from '../../model/warnings/table.js';
import { projectFiles } from './project.js';
import { checkWarnings } from './warnings.js';

test('each warning has a row with its reason, and each row one warning', () => {
  const codes = Object.values(WARNING_TABLE).flatMap((reasons) => Object.keys(reasons));
  assert.deepEqual(checkWarnings(projectFiles(), codes), []);
});

test('a warning without a row of its own is found, and so is a row without a warning', () => {
  const check = (text: string): string =>
    checkWarnings([{ path: 'cli/a.ts', text: `import './warning.js';\n${text}` }], ['slow'])
      .map(({ message }) => message)
      .join('\n');
  const slow = `createWarning('slow', 'a');`;
  assert.equal(check(slow), '');
  assert.match(check(''), /^no warning has the row slow$/);
  assert.match(check(`${slow} createWarning('lost', 'b');`), /^the warning lost has no row/);
  assert.match(check(slow + slow), /^another warning has the row slow/);
  assert.match(check(`${slow} createWarning(code, 'b');`), /as a literal$/);
  assert.match(check(`${slow} ['b'] as Warning[];`), /^a cast/);
  assert.match(check(`${slow} io.err('Warning: b');`), /^a text is printed/);
});
