import { readFileSync } from 'node:fs';
import type { Cancel } from '../../../lib/clock.js';
import { trySystemCall } from '../../../lib/system-errors.js';
import type { Terminal } from '../../terminal.js';

/** Calls `listener` when a line of input ends. An input that ends or fails only causes no more calls. */
export function onEnter({ input, isTyped }: Pick<Terminal, 'input' | 'isTyped'>, listener: () => void): Cancel {
  if (isTyped && isInBackground()) return () => undefined;
  input.on('data', (chunk: Buffer) => chunk.includes('\n') && listener());
  input.on('error', () => undefined);
  return () => void input.destroy(); // or it would keep the process alive
}

/** The kernel stops a job in the background that reads its terminal. The fields are those of proc_pid_stat(5). */
function isInBackground(): boolean {
  const stat = trySystemCall(
    () => readFileSync('/proc/self/stat', 'utf8'),
    () => '',
  );
  const [, , group, , , foreground] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return group !== foreground;
}
