import type { Finding, ProjectFile } from './project.js';
import { isForTests, isGenerated } from './project.js';

const LINES_MAX = 500;
const FOLDERS_MAX = 4;
const SOURCE = /\.(ts|sh|proto|md)$/;
const KEBAB_CASE = /^\.?[a-z0-9]+(-[a-z0-9]+)*(\.[a-z0-9]+(-[a-z0-9]+)*)*$/;

/** Names that tools and conventions require. */
const FIXED_NAMES = new Set([
  'README.md',
  'LICENSE',
  'CONTRIBUTING.md',
  'CHANGELOG.md',
  'ISSUE_TEMPLATE',
  'SECURITY.md',
]);
/** Generated, with a row for each error. Users search it for a code, so it stays one page. */
const ERROR_LIST = 'docs/reference/errors.md';
/** VitePress looks for it by this name. */
const SITE_THEME = 'site/.vitepress/theme/index.ts';

/** Checks that files are small, that folders are not too deep, and that all names have the same form. */
export function checkShape(files: readonly ProjectFile[]): Finding[] {
  const findings: Finding[] = [];
  for (const { path, text } of files) {
    if (isGenerated(path)) continue;
    const parts = path.split('/');
    const name = parts.at(-1) ?? '';
    const lines = text.split('\n').length - (text.endsWith('\n') ? 1 : 0);
    const find = (line: number, message: string): number => findings.push({ path, line, message });
    if (SOURCE.test(path) && path !== ERROR_LIST && lines > LINES_MAX)
      find(LINES_MAX + 1, `has ${lines} lines: the limit is ${LINES_MAX}`);
    if (parts.length - 1 > FOLDERS_MAX) find(1, `is ${parts.length - 1} folders deep: the limit is ${FOLDERS_MAX}`);
    for (const part of parts) {
      if (!KEBAB_CASE.test(part) && !FIXED_NAMES.has(part)) find(1, `"${part}" is not kebab-case`);
    }
    if (/^fake\b|\btesting\.ts$/.test(name) && !isForTests(path)) find(1, 'is a test double: move it to testing/');
    if (name === 'index.ts' && path !== SITE_THEME) find(1, 'is a barrel: import from the file that has it');
  }
  return findings;
}
