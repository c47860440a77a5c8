import { appendFileSync, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** In seconds. The processor time includes the programs and labs that the file has started. */
export interface Times {
  wall: number;
  processor: number;
}

const TIMES = 'test-times.tsv';
const readLines = (path: string): string[] =>
  existsSync(path) ? readFileSync(path, 'utf8').split('\n').filter(Boolean) : [];

function readTimes(path: string): Map<string, Times> {
  const rows = readLines(path).map((line) => line.split('\t'));
  return new Map(rows.map(([wall, used, name = '']) => [name, { wall: Number(wall), processor: Number(used) }]));
}

/** Returns the times of the slowest files, by their names. They are the same in every checkout. */
export const committedTimes = (root: string): Map<string, Times> => readTimes(join(root, 'scripts', TIMES));

/** How long each test file took when it last passed. A row has wall time, processor time and name, slowest first. */
export class TimeRecord {
  readonly #path: string;
  readonly #measured: Map<string, Times>;
  /** For files that have not yet run in this checkout. */
  readonly #committed: Map<string, Times>;

  constructor(root: string) {
    this.#path = join(root, 'dist', TIMES);
    this.#measured = readTimes(this.#path);
    this.#committed = committedTimes(root);
  }

  /** Returns the wall time, or 0 for an unknown file. */
  expected(name: string): number {
    return (this.#measured.get(name) ?? this.#committed.get(name))?.wall ?? 0;
  }

  add(name: string, times: Times): void {
    this.#measured.set(name, times);
    // Another run may be adding times too.
    const rows = [...readTimes(this.#path).set(name, times)].sort(([, a], [, b]) => b.wall - a.wall);
    const lines = rows.map(([each, { wall, processor }]) => `${wall.toFixed(1)}\t${processor.toFixed(1)}\t${each}\n`);
    const draft = `${this.#path}.${process.pid}`;
    writeFileSync(draft, lines.join(''));
    renameSync(draft, this.#path);
  }
}

/** The files that have passed in a run, so that a stopped run can continue. */
export class Journal {
  readonly #path: string;
  readonly #passed: ReadonlySet<string>;
  readonly #prefix: string;

  private constructor(path: string, passed: ReadonlySet<string>, prefix = '') {
    this.#path = path;
    this.#passed = passed;
    this.#prefix = prefix;
  }

  /** Forgets the last run. */
  static begin(path: string): Journal {
    writeFileSync(path, '');
    return new Journal(path, new Set());
  }
  static resume(path: string): Journal {
    return new Journal(path, new Set(readLines(path)));
  }

  /** Returns the journal of a part of the run that repeats files under other conditions. */
  part(name: string): Journal {
    return new Journal(this.#path, this.#passed, `${name}: `);
  }
  hasPassed(name: string): boolean {
    return this.#passed.has(this.#prefix + name);
  }
  add(name: string): void {
    appendFileSync(this.#path, `${this.#prefix}${name}\n`);
  }
}
