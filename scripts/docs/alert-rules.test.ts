import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { HEALTH_RULES } from '../../model/health/rules.js';
import { ROOT } from '../tidy/project.js';

/** `waits` counts in the default delay of 30 s. */
function formatWait(waits: number): string {
  if (waits === 0) return 'none';
  return waits === 1 ? '30 s' : `${waits / 2} min`;
}

test('the table of alert rules in the manual has each rule, with its waiting time', () => {
  const page = readFileSync(join(ROOT, 'docs/reference/monitoring.md'), 'utf8');
  const section = page.split('\n## ').find((text) => text.startsWith('Alert rules')) ?? '';
  const listed = [...section.matchAll(/^\| (`.*?`) \|.*\| (.*?) \|$/gm)].flatMap(([, codes = '', wait]) =>
    codes.split(', ').map((code) => `${code} ${wait}`),
  );
  const rules = Object.values(HEALTH_RULES).flat();
  assert.deepEqual(listed.toSorted(), rules.map(({ code, waits }) => `\`${code}\` ${formatWait(waits)}`).toSorted());
});
