import { statSync } from 'node:fs';
import { resolve } from 'node:path';

/**
 * Predicts from a program's file whether the program would run: it would if the file is unchanged since its last
 * successful run. Starting a program from a large process takes a thousand times as long as a stat of its file.
 */
export class RunnableProgramCache {
  readonly #folders: readonly string[];
  /** The fingerprint of each program's files at its last successful run. */
  readonly #workingFingerprints = new Map<string, string>();

  /** `folders` are searched for programs, like PATH. */
  constructor(folders: readonly string[]) {
    this.#folders = folders;
  }

  /** Call it before each run. Returns a function to call if the run succeeds. */
  beginRun(program: string): () => void {
    const fingerprint = this.#computeFingerprint(program);
    this.#workingFingerprints.delete(program);
    return () => void this.#workingFingerprints.set(program, fingerprint);
  }

  /**
   * Returns true if the program is unchanged since its last run, which succeeded, and false if it is not installed.
   * Otherwise returns undefined: only a run can tell.
   */
  wouldRun(program: string): boolean | undefined {
    const fingerprint = this.#computeFingerprint(program);
    if (fingerprint === '') return false;
    return fingerprint === this.#workingFingerprints.get(program) ? true : undefined;
  }

  /** Returns a text that changes with the content and the mode of each file of this name; "" if there is none. */
  #computeFingerprint(program: string): string {
    return this.#folders.flatMap((folder) => getFileVersion(resolve(folder, program)) ?? []).join();
  }
}

function getFileVersion(path: string): string | undefined {
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    return stats && `${stats.dev}:${stats.ino}:${stats.mode}:${stats.ctimeMs}`;
  } catch {
    return 'unreadable'; // only a run can tell
  }
}
