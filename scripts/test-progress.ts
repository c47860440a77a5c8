import type { Times } from './test-record.js';

/** Unless every file is shown, progress is printed at most this often. */
const EVERY_S = 15;
const SLOWEST = 10;

/** Prints how far a run is, and at its end the slowest files. */
export class Progress {
  readonly #files: number;
  readonly #verbose: boolean;
  readonly #begin = performance.now();
  readonly #ended: (Times & { name: string })[] = [];
  #printedAt = 0;

  /** `verbose`: whether to print a line for every file. */
  constructor(files: number, verbose: boolean) {
    this.#files = files;
    this.#verbose = verbose;
  }

  add(name: string, times: Times): void {
    this.#ended.push({ name, ...times });
    const seconds = (performance.now() - this.#begin) / 1000;
    if (!this.#verbose && seconds < this.#printedAt + EVERY_S) return;
    this.#printedAt = seconds;
    const clock = `${Math.floor(seconds / 60)}:${String(Math.floor(seconds % 60)).padStart(2, '0')}`;
    const spent = `${times.wall.toFixed(1)} s, processor ${times.processor.toFixed(1)} s`;
    console.log(`[${this.#ended.length} of ${this.#files} files, ${clock}] ${name} (${spent})`);
  }

  printSlowest(): void {
    if (this.#ended.length < 2) return;
    const row = ({ wall, processor }: Times, name: string): void =>
      console.log(`${wall.toFixed(1).padStart(8)} s ${processor.toFixed(1).padStart(8)} s  ${name}`);
    const sum = (key: keyof Times): number => this.#ended.reduce((total, each) => total + each[key], 0);
    console.log('\n      wall  processor  slowest files');
    for (const file of this.#ended.toSorted((a, b) => b.wall - a.wall).slice(0, SLOWEST)) row(file, file.name);
    row({ wall: sum('wall'), processor: sum('processor') }, `all ${this.#ended.length} files`);
  }
}
