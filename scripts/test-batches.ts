/**
 * Most unit test files need longer to start Node.js, and to load and compile their modules, than to run. Those share
 * processes.
 */
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { committedTimes } from './test-record.js';

const FILES_PER_BATCH = 50;
/** Seconds of processor time. A slower file gains little, and would keep its batch running after all others. */
const SLOW_S = 15;
/** For the files that scripts/test-times.tsv does not list. */
const USUAL_S = 0.5;

/** Uses of `process` that neither change it nor depend on what ran in it before. */
const HARMLESS_USES = [
  /\bprocess\.(getuid|getgid|execPath|platform|arch|pid|nextTick)\b/g,
  /\.\.\.process\.env\b/g,
  /(?<!\bdelete )\bprocess\.env\[[^\]]+\](?! *[?|&+]*=[^=])/g,
];
/** Signs that a file depends on the state of its process, or changes it. */
const NEEDS_OWN_PROCESS = [
  /\b(process|globalThis)\.\w/,
  /from ['"]node:(worker_threads|v8|vm|module)['"]/,
  /\bmock\b.* from ['"]node:test['"]|\btest\.mock\b|\bmock\.timers\b/,
];
/** It replaces scrypt for good, so its callers share processes only with each other. */
const REPLACES_SCRYPT = /\bprepareVirtualTime\b/;

function needsOwnProcess(code: string): boolean {
  const rest = HARMLESS_USES.reduce((text, use) => text.replace(use, ''), code);
  return NEEDS_OWN_PROCESS.some((sign) => sign.test(rest));
}

const toSourceName = (dist: string, path: string): string => relative(dist, path).replace(/\.js$/, '.ts');

/**
 * Returns the files to run in the place of these compiled ones. A batch is a module that imports its members. Long
 * batches come first, so that none runs alone at the end.
 */
export function inBatches(files: readonly string[], root: string): string[] {
  const dist = join(root, 'dist');
  const times = committedTimes(root);
  const estimate = (path: string): number => times.get(toSourceName(dist, path))?.processor ?? USUAL_S;
  const findGroup = (path: string): string | undefined => {
    const code = readFileSync(path, 'utf8');
    if (estimate(path) > SLOW_S || needsOwnProcess(code)) return undefined;
    return `${relative(dist, path).split('/', 1).join()}/${REPLACES_SCRYPT.test(code) ? 'scrypt-batch' : 'batch'}`;
  };
  const groups = Map.groupBy(files, findGroup);
  const batches: { path: string; seconds: number }[] = [];
  for (const [group, all] of groups) {
    if (group === undefined) continue;
    const size = Math.ceil(all.length / Math.ceil(all.length / FILES_PER_BATCH));
    for (let at = 0; at < all.length; at += size) {
      const members = all.slice(at, at + size);
      const seconds = members.reduce((sum, path) => sum + estimate(path), 0);
      batches.push({ path: writeBatch(dist, group, members), seconds });
    }
  }
  return [...batches.sort((a, b) => b.seconds - a.seconds).map(({ path }) => path), ...(groups.get(undefined) ?? [])];
}

/**
 * Each member is a suite, so that its hooks apply only to its own tests, and it loads after the one before has ended.
 * The batch's name depends on its members, so that a run that continues skips no new file.
 */
function writeBatch(dist: string, group: string, members: readonly string[]): string {
  const formatSuite = (path: string): string =>
    `await suite(${JSON.stringify(toSourceName(dist, path))}, () => import(${JSON.stringify(pathToFileURL(path))}));\n`;
  const code = `import { suite } from 'node:test';\n${members.map(formatSuite).join('')}`;
  const path = join(dist, `${group}-${createHash('sha256').update(code).digest('hex').slice(0, 8)}.mjs`);
  writeFileSync(path, code);
  return path;
}
