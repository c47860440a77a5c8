import type { Finding, ProjectFile } from './project.js';
import { isGenerated, isTypeScript } from './project.js';

/** Tables whose rows other files use by name, and the pattern of a row. */
const TABLES: Readonly<Record<string, RegExp>> = {
  'lib/error-table.ts': /^ {2}(\w+): row\(/,
  'lib/error-table-cli.ts': /^ {2}(\w+): row\(/,
  'lib/limits.ts': /^ {2}(\w+): /,
};

/** Checks that each row of these tables is used outside of tests. An unused row claims something that is not true. */
export function checkUnused(files: readonly ProjectFile[]): Finding[] {
  const used = new Set<string>();
  for (const { path, text } of files) {
    if (!isTypeScript(path) || isGenerated(path) || path in TABLES || path.endsWith('.test.ts')) continue;
    for (const [word] of text.matchAll(/\w+/g)) used.add(word);
  }
  const findings: Finding[] = [];
  for (const { path, text } of files) {
    const row = TABLES[path];
    if (!row) continue;
    for (const [index, line] of text.split('\n').entries()) {
      const name = row.exec(line)?.[1];
      if (name !== undefined && !used.has(name)) {
        findings.push({ path, line: index + 1, message: `${name} is used by nothing: remove it` });
      }
    }
  }
  return findings;
}
