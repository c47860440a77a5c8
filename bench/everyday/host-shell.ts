/** A bash that stays in a host, since entering a host costs more than a quick command. One script runs at a time. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Writable } from 'node:stream';
import type { Lab } from '../../e2e/lab/lab.js';
import { patiently } from '../../e2e/lab/patience.js';
import { shellWord } from '../../e2e/lab/run.js';
import { must } from '../../lib/assert.js';

export interface ShellResult {
  output: string;
  /** As the shell has measured them. */
  seconds: number;
}

export class HostShell {
  readonly #input: Writable;
  readonly #lines: AsyncIterator<string>;
  readonly #outputFile: string;
  readonly #errorFile: string;

  /** Scripts run in `folder`. The shell ends with the lab. */
  constructor(lab: Lab, host: string, folder: string) {
    const { stdin, stdout } = lab.start(host, ['env', '-C', folder, 'LC_ALL=C', 'bash']);
    this.#input = must(stdin, 'its input').on('error', () => undefined); // it has ended, which `run` reports
    this.#lines = createInterface({ input: must(stdout, 'its output') })[Symbol.asyncIterator]();
    this.#outputFile = join(folder, `${host}.output`);
    this.#errorFile = join(folder, `${host}.errors`);
  }

  /** Throws if a command of the script fails. */
  async run(script: string): Promise<ShellResult> {
    const redirections = `</dev/null >${shellWord(this.#outputFile)} 2>${shellWord(this.#errorFile)}`;
    this.#input.write(`since=$EPOCHREALTIME; (set -eo pipefail; eval ${shellWord(script)}) ${redirections}
      echo "$? $since $EPOCHREALTIME"\n`);
    const line = await patiently(script, this.#lines.next());
    if (line.done) throw new Error(`${script}: the shell has ended`);
    const [code, since = NaN, until = NaN] = line.value.split(' ').map(Number);
    const output = readFileSync(this.#outputFile, 'latin1');
    if (code !== 0) throw new Error(`${script}: exit code ${code}\n${readFileSync(this.#errorFile, 'utf8') || output}`);
    return { output, seconds: until - since };
  }
}
