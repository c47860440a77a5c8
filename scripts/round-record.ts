/**
 * The record of the commit at which each scenario last passed. A round is one pass of every scenario after the last
 * change of features, and a release needs a whole one.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Times } from './test-record.js';

export const RECORD_FILE = 'e2e/scenarios/passes.tsv';
/** The row that has the commit with which the round began. */
const ROUND_ROW = '(round)';

export interface DueScenario {
  name: string;
  reason: string;
  /** Commits since its last pass. Infinity if it has none in this history. */
  age: number;
}

export class RoundRecord {
  readonly #root: string;

  constructor(root: string) {
    this.#root = root;
  }

  /** Returns a function that records a pass at the present commit. Throws if the files differ from that commit. */
  createRecorder(): (name: string) => void {
    const changed = this.#git('status', '--porcelain', '--', '.', `:!${RECORD_FILE}`);
    if (changed !== '') throw new Error(`passes are recorded by commit, so commit these changes first:\n${changed}`);
    const commit = this.#git('rev-parse', 'HEAD');
    return (name) => this.#addRow(name, commit);
  }

  beginRound(): void {
    this.createRecorder()(ROUND_ROW);
  }

  /** Reads the file again, since another run may be adding passes too. Drops the rows of deleted scenarios. */
  #addRow(name: string, commit: string): void {
    const rows = [...this.#read().set(name, commit)]
      .filter(([each]) => each === ROUND_ROW || existsSync(join(this.#root, each)))
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([each, passedAt]) => `${passedAt}\t${each}\n`);
    const draft = join(this.#root, `dist/passes.${process.pid}`);
    writeFileSync(draft, rows.join(''));
    renameSync(draft, join(this.#root, RECORD_FILE));
  }

  /** Returns the scenarios that the round still lacks, the stalest first. */
  listDue(): DueScenario[] {
    const passes = this.#read();
    const ages = new Map(
      this.#git('rev-list', '--topo-order', 'HEAD')
        .split('\n')
        .map((commit, age) => [commit, age]),
    );
    const findAge = (commit = ''): number => ages.get(commit) ?? Infinity;
    const folderAges = new Map<string, number>();
    const findFolderAge = (name: string): number =>
      folderAges.getOrInsertComputed(dirname(name), (folder) => findAge(this.#findLastChange(folder)));
    const roundAge = findAge(passes.get(ROUND_ROW));
    // The last release's round says nothing about the features of this one.
    const hasRound = roundAge <= findAge(this.#findLastChange('lib/version.ts')) && roundAge < Infinity;
    const explain = (name: string, age: number): string | undefined => {
      if (age === Infinity) return 'has no pass';
      if (!hasRound) return 'has passed, but no round of this version has begun';
      if (age > roundAge) return 'has not passed since the round began';
      return age > findFolderAge(name) ? 'has not passed since its folder changed' : undefined;
    };
    return this.#git('ls-files', '*.e2e.ts')
      .split('\n')
      .flatMap((name) => {
        const age = findAge(passes.get(name));
        const reason = explain(name, age);
        return reason === undefined ? [] : { name, reason, age };
      })
      .sort((a, b) => Number(b.age > a.age) - Number(b.age < a.age));
  }

  #findLastChange(path: string): string {
    return this.#git('log', '-1', '--format=%H', '--', path, `:!${RECORD_FILE}`);
  }

  #read(): Map<string, string> {
    const path = join(this.#root, RECORD_FILE);
    const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n').filter(Boolean) : [];
    return new Map(lines.map((line) => line.split('\t')).map(([commit = '', name = '']) => [name, commit]));
  }

  #git(...args: string[]): string {
    return execFileSync('git', args, { cwd: this.#root, encoding: 'utf8', maxBuffer: 2 ** 26 }).trim();
  }
}

/** What a scenario is taken to need until its times are known. */
const USUAL_TIMES: Times = { wall: 240, processor: 120 };

/** Returns the names of the first scenarios that are expected to end within the time. */
export function chooseFitting(
  due: readonly Pick<DueScenario, 'name'>[],
  times: ReadonlyMap<string, Times>,
  { seconds, cores }: { seconds: number; cores: number },
): string[] {
  let left = seconds * cores;
  return due.flatMap(({ name }) => {
    const { wall, processor } = times.get(name) ?? USUAL_TIMES;
    // A core runs at most two scenarios, even if they only wait.
    const cost = Math.max(processor, wall / 2);
    if (wall > seconds || cost > left) return [];
    left -= cost;
    return name;
  });
}
