import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { COMMANDS_FOLDER } from '../docs/commands.js';
import type { Finding, ProjectFile } from './project.js';
import { isGenerated, ROOT } from './project.js';

const INPUT = /^(proto\/[^/]+\.proto|scripts\/gen-proto\.sh|package-lock\.json)$/;
const CACHE = join(ROOT, 'node_modules/.cache/tidy/generated');

/**
 * Checks that proto/gen is what the .proto files generate. Generates only if either has changed since the last check.
 */
export function checkGeneratedTypes(files: readonly ProjectFile[]): Finding[] {
  const present = files.filter((file) => isGenerated(file.path));
  const digest = computeDigest([...files.filter((file) => INPUT.test(file.path)), ...present]);
  if (existsSync(CACHE) && readFileSync(CACHE, 'utf8') === digest) return [];
  using fresh = mkdtempDisposableSync(join(tmpdir(), 'swarm-tidy-'));
  execFileSync('bash', ['scripts/gen-proto.sh', fresh.path], { cwd: ROOT, stdio: ['ignore', 'ignore', 'inherit'] });
  const findings = compareGenerated(present, (path) => readOr(join(fresh.path, path.slice('proto/gen/'.length))));
  if (findings.length === 0) {
    mkdirSync(dirname(CACHE), { recursive: true });
    writeFileSync(CACHE, digest);
  }
  return findings;
}

/**
 * Compares each file with what the generator makes today. `fresh` returns undefined for a file that is no longer
 * generated.
 */
export function compareGenerated(
  present: readonly ProjectFile[],
  fresh: (path: string) => string | undefined,
): Finding[] {
  return present
    .filter((file) => fresh(file.path) !== file.text)
    .map(({ path }) => ({ path, line: 1, message: 'is stale: npm run types' }));
}

/** `docs`: the text that each generated file of the docs should have, by its path. */
export function checkGeneratedDocs(files: readonly ProjectFile[], docs: ReadonlyMap<string, string>): Finding[] {
  const texts = new Map(files.map(({ path, text }) => [path, text]));
  const commandPages = [...texts.keys()].filter((path) => path.startsWith(`${COMMANDS_FOLDER}/`));
  return [...new Set([...docs.keys(), ...commandPages])]
    .filter((path) => texts.get(path) !== docs.get(path))
    .map((path) => ({ path, line: 1, message: 'is stale: npm run docs' }));
}

function readOr(path: string): string | undefined {
  return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
}

function computeDigest(files: readonly ProjectFile[]): string {
  const hash = createHash('sha256');
  for (const { path, text } of files) hash.update(`${path}\0${text}\0`);
  return hash.digest('hex');
}
