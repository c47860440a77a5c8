// Tier: rest
/** Tests the checks of the simulator: it must find each of the mistakes in mutations/. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { pathToFileURL } from 'node:url';
import { mutations } from './mutations/all.js';
import type { Mutation } from './mutations/mutation.js';
import type { Failure, simulate } from './world.js';

const ROOT = join(import.meta.dirname, '../..');
const SEEDS = 500;
const SECONDS = 60;

/** Compiles the sources with the mistake, and returns the path of the result. */
function compile({ file, find, replace }: Mutation, dir: string): string {
  const source = readFileSync(join(ROOT, file), 'utf8');
  for (const room of ['lib', 'raft', 'sim']) cpSync(join(ROOT, room), join(dir, room), { recursive: true });
  writeFileSync(
    join(dir, file),
    source.replace(find, () => replace),
  );
  const compilerOptions = { rootDir: '.', outDir: 'dist', incremental: false, sourceMap: false, noCheck: true };
  const typeRoots = [join(ROOT, 'node_modules/@types')];
  const config = {
    extends: join(ROOT, 'tsconfig.json'),
    compilerOptions: { ...compilerOptions, typeRoots },
    include: [],
    files: ['sim/world.ts'],
  };
  writeFileSync(join(dir, 'tsconfig.json'), JSON.stringify(config));
  writeFileSync(join(dir, 'package.json'), JSON.stringify({ type: 'module' }));
  const compiler = join(ROOT, 'node_modules/typescript/bin/tsc');
  execFileSync(process.execPath, [compiler, '-p', dir], { stdio: 'pipe' });
  return join(dir, 'dist/sim/world.js');
}

/** Returns the first seed that fails, with its failure. */
async function hunt(mutation: Mutation): Promise<{ seed: number; failure: Failure } | undefined> {
  const dir = mkdtempSync(join(tmpdir(), 'swarm-mutation-'));
  try {
    const url = pathToFileURL(compile(mutation, dir)).href;
    const mutant = (await import(url)) as { simulate: typeof simulate };
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { failure } = mutant.simulate(seed, { seconds: SECONDS });
      if (failure) return { seed, failure };
    }
    return undefined;
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

for (const mutation of mutations) {
  test(`sim: finds a member that ${mutation.title} (${mutation.section})`, async (t) => {
    const found = await hunt(mutation);
    assert.ok(found, `none of ${SEEDS} seeds finds it`);
    t.diagnostic(`seed ${found.seed}: ${found.failure.rule}: ${found.failure.message}`);
  });
}
