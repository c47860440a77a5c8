import { statSync } from 'node:fs';
import { resolve } from 'node:path';

/**
 * Predicts from a program's file whether the program would run: it would if the file is unchanged since its last
 * successful run. Starting a program from a large process takes a thousand times as long as a stat of its file.
 */
export class ProgramFiles {
  readonly #folders: readonly string[];
  /** The fingerprint of each program's files at its last successful run. */
  readonly #proven = new Map<string, string>();

  /** `folders` are searched for programs, like PATH. */
  constructor(folders: readonly string[]) {
    this.#folders = folders;
  }

  /** Call it before each run. Returns a function to call if the run succeeds. */
  starts(program: string): () => void {
    const files = this.#filesOf(program);
    this.#proven.delete(program);
    return () => void this.#proven.set(program, files);
  }

  /** Returns undefined if the program has changed or failed since it last succeeded. */
  wouldRun(program: string): boolean | undefined {
    const files = this.#filesOf(program);
    if (files === '') return false;
    return files === this.#proven.get(program) ? true : undefined;
  }

  /** Returns a text that changes with the content and the mode of each file of this name; "" if there is none. */
  #filesOf(program: string): string {
    return this.#folders.flatMap((folder) => versionOf(resolve(folder, program)) ?? []).join();
  }
}

function versionOf(path: string): string | undefined {
  try {
    const file = statSync(path, { throwIfNoEntry: false });
    return file && `${file.dev}:${file.ino}:${file.mode}:${file.ctimeMs}`;
  } catch {
    return 'unreadable'; // only a run can tell
  }
}
