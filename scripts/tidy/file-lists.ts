import { posix } from 'node:path';
import type { Finding, ProjectFile } from './project.js';
import { isForTests, isGenerated, isTypeScript } from './project.js';

/** A source file in backticks, with or without its folders. */
const MENTION = /`([\w./-]+\.tsx?)`/g;
const FILE_TABLE = /^\| *files? *\|/m;
/** Stands for any file in CONTRIBUTING.md. */
const EXAMPLE = /^x\./;

/** Checks that pages name only source files that exist, and that a README's table of files lists all of its folder. */
export function checkFileLists(files: readonly ProjectFile[]): Finding[] {
  const sources = files.map(({ path }) => path).filter(isTypeScript);
  return files
    .filter(({ path }) => path.endsWith('.md'))
    .flatMap((page) => [...missingFiles(page, sources), ...unlistedFiles(page, sources)]);
}

function missingFiles({ path, text }: ProjectFile, sources: readonly string[]): Finding[] {
  const exists = (name: string): boolean =>
    sources.includes(posix.join(posix.dirname(path), name)) || sources.some((one) => `/${one}`.endsWith(`/${name}`));
  return text
    .split('\n')
    .flatMap((line, index) =>
      [...line.matchAll(MENTION)]
        .filter(([, name = '']) => !EXAMPLE.test(name) && !exists(name))
        .map(([, name = '']) => ({ path, line: index + 1, message: `names ${name}, which does not exist` })),
    );
}

function unlistedFiles({ path, text }: ProjectFile, sources: readonly string[]): Finding[] {
  if (!path.endsWith('/README.md') || !FILE_TABLE.test(text)) return [];
  const named = new Set([...text.matchAll(MENTION)].map(([, name]) => name));
  const unlisted = sources
    .filter((source) => posix.dirname(source) === posix.dirname(path) && !isForTests(source) && !isGenerated(source))
    .map((source) => posix.basename(source))
    .filter((name) => !named.has(name));
  return unlisted.length === 0 ? [] : [{ path, line: 1, message: `its table of files lacks ${unlisted.join(', ')}` }];
}
