import { readFileSync } from 'node:fs';
import type { Cancel } from '../../../lib/clock.js';
import { trySystemCall } from '../../../lib/system-errors.js';
import type { Terminal } from '../../terminal.js';

/** Calls `listener` whenever the user presses Enter. If the input ends or fails, the calls simply stop. */
export function onEnter({ input, isInputTty }: Pick<Terminal, 'input' | 'isInputTty'>, listener: () => void): Cancel {
  if (isInputTty && isInBackground()) return () => undefined;
  input.on('data', (chunk: Buffer) => chunk.includes('\n') && listener());
  input.on('error', () => undefined);
  return () => void input.destroy(); // open input would keep the process alive
}

/**
 * Whether this process is a background job, which the kernel would suspend if it read from the terminal. See
 * proc_pid_stat(5) for the fields.
 */
function isInBackground(): boolean {
  const stat = trySystemCall(
    () => readFileSync('/proc/self/stat', 'utf8'),
    () => '',
  );
  const [, , processGroup, , , foregroundProcessGroup] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return processGroup !== foregroundProcessGroup;
}
