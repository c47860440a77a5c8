import { posix } from 'node:path';
import type { Finding, ProjectFile } from './project.js';
import { isTypeScript } from './project.js';

/** A source file in backticks, with or without its folders. */
const MENTION = /`([\w./-]+\.tsx?)`/g;
/** Stands for any file in CONTRIBUTING.md. */
const EXAMPLE = /^x\./;

/** Checks that pages name only source files that exist. */
export function checkNamedFiles(files: readonly ProjectFile[]): Finding[] {
  const sources = files.map(({ path }) => path).filter(isTypeScript);
  return files.filter(({ path }) => path.endsWith('.md')).flatMap((page) => missingFiles(page, sources));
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
