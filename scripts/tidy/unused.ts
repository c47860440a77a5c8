import type { Finding, ProjectFile } from './project.js';
import { isGenerated, isTypeScript } from './project.js';

/** Tables whose rows other files use by name: their files, and the pattern of a row. */
const TABLES = [
  { files: /^lib\/errors\//, row: /^ {2}(\w+): defineError\(/ },
  { files: /^lib\/limits(\/|\.ts$)/, row: /^ {2}(\w+): / },
];

const findTable = (path: string) => TABLES.find(({ files }) => files.test(path));

/**
 * Checks that each row of these tables exists once, and is used outside of tests. An unused row claims something that
 * is not true.
 */
export function checkUnused(files: readonly ProjectFile[]): Finding[] {
  const used = new Set<string>();
  for (const { path, text } of files) {
    if (!isTypeScript(path) || isGenerated(path) || findTable(path) || path.endsWith('.test.ts')) continue;
    for (const [word] of text.matchAll(/\w+/g)) used.add(word);
  }
  const findings: Finding[] = [];
  const fileOfRow = new Map<string, string>();
  for (const { path, text } of files) {
    const table = findTable(path);
    if (!table) continue;
    for (const [index, line] of text.split('\n').entries()) {
      const name = table.row.exec(line)?.[1];
      if (name === undefined) continue;
      const report = (problem: string) => findings.push({ path, line: index + 1, message: `${name} ${problem}` });
      const first = fileOfRow.get(name);
      if (first !== undefined) report(`is also a row of ${first}: one would hide the other`);
      else if (!used.has(name)) report('is used by nothing: remove it');
      fileOfRow.set(name, first ?? path);
    }
  }
  return findings;
}
