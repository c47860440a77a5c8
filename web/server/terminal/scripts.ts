/** The two programs behind a terminal. */
import type { TimelineEntry } from '../../../model/timeline/types.js';

/** Its first line is the shell's process id. */
export const SHELL = 'echo $$; command -v bash >/dev/null && exec bash; exec sh';
/**
 * An engine keeps a program with a terminal running after its client has gone, but closes the input of one without. So
 * this second program hangs up the shell, also if this server is killed. A second line tells it that there is no need.
 */
export const GUARD = 'read shell; read _ || kill -HUP $shell # ends the terminal with its connection';

/** The timeline records both. The page tells them as one visit, since no user has typed them. */
export function withTerminals(entries: readonly TimelineEntry[]): TimelineEntry[] {
  const runs = ({ type, facts }: TimelineEntry, script: string): boolean =>
    type === 'task.visited' && facts['command'] === `sh -c ${script}`;
  return entries
    .filter((entry) => !runs(entry, GUARD))
    .map((entry) => (runs(entry, SHELL) ? { ...entry, facts: { action: 'terminal' } } : entry));
}
