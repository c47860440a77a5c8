/** Gives the daemon's log lines their priority in the systemd journal, so that `journalctl -p warning` finds them. */
import { fstatSync } from 'node:fs';
import type { pino } from 'pino';

/** The priorities of syslog(3), by pino's levels. */
const PRIORITIES: Readonly<Record<string, number>> = { 10: 7, 20: 7, 30: 6, 40: 4, 50: 3, 60: 2 };

/**
 * Whether the journal reads `fd`. The variable alone does not tell, since a program that redirects its output still
 * inherits it (systemd.exec(5), $JOURNAL_STREAM).
 */
export function isJournalStream(fd: number, env: NodeJS.ProcessEnv): boolean {
  const { dev, ino } = fstatSync(fd, { bigint: true });
  return env['JOURNAL_STREAM'] === `${dev}:${ino}`;
}

/** Begins each line with a prefix that the journal reads and removes (sd-daemon(3)). */
export function addPriorityPrefix(destination: pino.DestinationStream): pino.DestinationStream {
  return {
    write: (line) => {
      const priority = PRIORITIES[/^\{"level":(\d+)/.exec(line)?.[1] ?? ''];
      destination.write(priority === undefined ? line : `<${priority}>${line}`);
    },
  };
}
