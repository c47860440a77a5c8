import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkPrinted } from './printed.js';

const guide = { path: 'docs/guides/shop.md', text: '## Deploy\n\nThen go back:\n' };
const findingsOf = (text: string) =>
  checkPrinted([guide, { path: 'e2e/shop.e2e.ts', text }]).map(({ line, message }) => `${line}: ${message}`);

test('tidy: a scenario may only look for lines that its guide has', () => {
  assert.deepEqual(findingsOf(`printedIn('shop.md', '## Deploy'); printedIn('shop.md', 'go back:')`), []);
  assert.deepEqual(findingsOf(`printedIn('shop.md', 'Then go')`), ['1: no line of shop.md ends with "Then go"']);
  assert.deepEqual(findingsOf(`const printed = (mark) => printedIn('shop.md', mark);\nprinted('## Ship')`), [
    '2: no line of shop.md ends with "## Ship"',
  ]);
});
