/** Tells which files of a build's context reach the builder. Paths are relative to the context. */
import { join, posix } from 'node:path';
import dockerignore from '@balena/dockerignore';
import type { ServiceBuild } from '../../stackfiles/builds.js';
import { findOwnIgnoreFile, readBuildFile } from './dockerfile.js';

/** No rule names this file, so only those match it that match all files of its folder. */
const ANY_FILE = '\0';

/** `folder` is the context, or one of the additional ones. */
export const readIgnoreFile = (build: ServiceBuild, folder = build.context): string =>
  readBuildFile((folder === build.context ? findOwnIgnoreFile(build) : undefined) ?? join(folder, '.dockerignore'));

/** The result tells whether the patterns match a path, or a folder above it. */
function compilePatterns(patterns: readonly string[]): (path: string) => boolean {
  // The library would take these characters for those of a regular expression.
  const escaped = patterns.map((pattern) => pattern.replaceAll(/\\.|[+(){}|]/g, (text) => text.padStart(2, '\\')));
  const rules = dockerignore.default({ ignorecase: false }).add(escaped);
  return (path) => {
    try {
      return rules.ignores(path);
    } catch (error) {
      if (error instanceof SyntaxError) return false; // the docker command reports the malformed pattern
      throw error;
    }
  };
}

/** A folder counts as ignored only if all its files are, whichever it has. */
export function createIgnoreMatcher(ignoreFile: string): (path: string, isFolder: boolean) => boolean {
  const rules = ignoreFile.replace(/^\uFEFF/, '').split(/\r?\n/);
  const matchesFile = compilePatterns(rules);
  return (path, isFolder) => {
    if (!isFolder) return matchesFile(path);
    const depth = path.split('/').length;
    return compilePatterns(rules.map((rule) => widenException(rule, depth)))(`${path}/${ANY_FILE}`);
  };
}

/** Lets an exception match the whole of each folder at this depth in which it could match a file. */
function widenException(rule: string, depth: number): string {
  if (!rule.trim().startsWith('!')) return rule;
  const names = posix.join('/', rule.trim().slice(1).trim()).slice(1).split('/').slice(0, depth);
  const anyDepth = names.findIndex((name) => name.includes('**'));
  return `!${(anyDepth < 0 ? names : [...names.slice(0, anyDepth), '**']).join('/')}`;
}

/** `sources` are those of `COPY` and the like, whose patterns have the syntax of an ignore file. */
export const isFileCopied = (sources: readonly string[], path: string): boolean =>
  sources.some((source) => posix.join('/', source) === '/' || compilePatterns([source])(path));
