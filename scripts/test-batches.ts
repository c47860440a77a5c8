/** Most unit test files need longer to start Node.js and load their modules than to run. Those share processes. */
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { committedTimes } from './test-record.js';

const FILES_PER_BATCH = 50;
/** A slower file would keep its batch running after all others have ended. */
const SLOW_S = 15;

/** Signs that a file depends on the state of its process, or changes it. */
const NEEDS_OWN_PROCESS = [
  /\b(process|globalThis)\.\w/,
  /\bprepareVirtualTime\b/,
  /from 'node:(child_process|worker_threads|v8|vm|net|tls|dgram|http[s2]?)'/,
  /\b(before|after|beforeEach|afterEach|mock)\b.* from 'node:test'|\btest\.(before|after|mock)/,
];

/** Returns the files to run in the place of these compiled ones. A batch is a module that imports its members. */
export function inBatches(files: readonly string[], root: string): string[] {
  const dist = join(root, 'dist');
  const times = committedTimes(root);
  const runsAlone = (path: string): boolean => {
    const code = readFileSync(path, 'utf8');
    const seconds = times.get(relative(dist, path).replace(/\.js$/, '.ts'))?.wall ?? 0;
    return seconds > SLOW_S || NEEDS_OWN_PROCESS.some((sign) => sign.test(code));
  };
  const alone = new Set(files.filter(runsAlone));
  const others = files.filter((path) => !alone.has(path));
  const batches: string[] = [];
  for (const [folder, members] of Map.groupBy(others, (path) => relative(dist, path).split('/', 1).join()))
    for (let at = 0; at < members.length; at += FILES_PER_BATCH)
      batches.push(writeBatch(join(dist, folder), members.slice(at, at + FILES_PER_BATCH)));
  return [...batches, ...alone];
}

/** Its name depends on its members, so that a run that continues skips no new file. */
function writeBatch(folder: string, members: readonly string[]): string {
  const code = members.map((path) => `import ${JSON.stringify(pathToFileURL(path))};\n`).join('');
  const path = join(folder, `batch-${createHash('sha256').update(code).digest('hex').slice(0, 8)}.mjs`);
  writeFileSync(path, code);
  return path;
}
