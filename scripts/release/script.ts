/** What the scripts of a release have in common. */
import type { MirrorIo } from '../../cli/hosts/runtime/mirror.js';
import { SystemClock } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';

/** Where the user has typed the command. npm runs it in the root of the project. */
export const CWD = process.env['INIT_CWD'] ?? process.cwd();

export const IO: MirrorIo = {
  clock: new SystemClock(),
  env: process.env,
  err: (text) => void process.stderr.write(text),
};

export async function runScript(work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    console.error(`Error: ${getErrorMessage(error)}`);
    process.exitCode = 1;
  }
}
