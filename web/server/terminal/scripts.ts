/**
 * The two shell scripts that run in a container for each web UI terminal: the user's shell, and a guard that cleans it
 * up.
 */
import type { TimelineEntry } from '../../../model/timeline/types.js';

/** Prints the shell's process id as the first line, and then starts bash or sh. */
export const SHELL_SCRIPT = 'echo $$; command -v bash >/dev/null && exec bash; exec sh';
/**
 * When a client disconnects, the engine keeps an exec with a TTY running, but closes the stdin of an exec without one.
 * The guard has no TTY: it reads the shell's process id, and sends SIGHUP to the shell when its stdin closes, even if
 * this server was killed. A second input line tells it that the shell has already exited.
 */
export const GUARD_SCRIPT = 'read shell; read _ || kill -HUP $shell # ends the terminal with its connection';

/**
 * The cluster's event history (the timeline) records an exec (`task.visited`) for each of the two scripts. This turns
 * them into one "terminal" entry, since no user has typed them.
 */
export function collapseTerminalEntries(entries: readonly TimelineEntry[]): TimelineEntry[] {
  const isScriptRun = ({ type, facts }: TimelineEntry, script: string): boolean =>
    type === 'task.visited' && facts['command'] === `sh -c ${script}`;
  return entries
    .filter((entry) => !isScriptRun(entry, GUARD_SCRIPT))
    .map((entry) => (isScriptRun(entry, SHELL_SCRIPT) ? { ...entry, facts: { action: 'terminal' } } : entry));
}
