/** The flags that `logs`, `service logs` and `stack logs` share. */
import type { Command } from 'commander';
import { swarmError } from '../../../lib/errors.js';
import { compilePattern, type LogLineMatcher } from '../../../model/logs/pattern.js';
import type { LogFilter } from '../../../proto/gen/swarm/v1/LogFilter.js';
import type { Io } from '../../app.js';
import { collectValues } from '../../flags/define.js';
import { parsePeriod, TIMES_HELP } from '../../flags/period.js';
import { createFormatOption, createAliasOption, createYesOption } from '../../flags/scripting.js';
import { parseCount } from '../../flags/units.js';

export interface LogFlags {
  follow?: boolean;
  tail: string;
  since?: string;
  until?: string;
  grep?: string[];
  ignoreCase?: boolean;
  requests?: boolean;
  timestamps?: boolean;
  trunc: boolean;
  taskIds: boolean;
  resolve: boolean;
  raw?: boolean;
  format?: string;
  purge?: boolean;
  force?: boolean;
}

export function addLogOptions(command: Command): Command {
  return command
    .option('-f, --follow', 'Follow log output')
    .option('-n, --tail <lines>', 'Number of lines to show from the end of the logs', 'all')
    .option('--since <time>', 'Show logs since a time (e.g. "22:00", "yesterday") or a while ago (e.g. "42m", "3d")')
    .option('--until <time>', 'Show logs before a time, or a while ago')
    .option(
      '--grep <pattern>',
      'Only lines that match a regular expression (RE2). Repeat it for alternatives',
      collectValues,
    )
    .option('-i, --ignore-case', 'Ignore letter case in --grep')
    .option('--requests', 'Show the access logs of routes, instead of the output of tasks')
    .option('-t, --timestamps', 'Show timestamps')
    .option('--no-trunc', 'Do not truncate output')
    .option('--no-task-ids', 'Do not include task IDs in output')
    .option('--no-resolve', 'Do not map IDs to Names in output')
    .option('--raw', 'Print log lines as they are')
    .addOption(createFormatOption('Format of each line').conflicts(['raw', 'purge']))
    .option('--purge', 'Delete the lines that the nodes keep, as after a leaked password')
    .addOption(createYesOption('Do not ask before --purge'))
    .addOption(createAliasOption('--force', 'yes'));
}

export const LOGS_HELP = `--since, --until and --grep search the lines that the nodes keep, also those of removed tasks and services. Without
them, the command shows what the containers still have.

${TIMES_HELP}

--tail counts the matching lines of each task; of tasks that start later, --follow shows all lines. Without --follow, the
lines are sorted by time, and the exit code is 1 if some could not be read.`;

export interface ParsedLogQuery {
  follow: boolean;
  /** -1 means all lines. */
  tail: number;
  filter: LogFilter;
  matches: LogLineMatcher;
  /**
   * Whether the query reads the logs that the nodes store, which include removed tasks, rather than the containers' own
   * logs.
   */
  searchesStoredLogs: boolean;
}

/** Flags that filter lines, by their names in `LogFlags`. */
const FILTER_FLAGS = ['since', 'until', 'grep', 'requests'] as const;

/** Throws INVALID_FIELD, LOG_PATTERN_INVALID, and errors for conflicting flags. */
export async function parseLogQuery(io: Io, flags: LogFlags): Promise<ParsedLogQuery> {
  const { grep = [], follow = false, ignoreCase = false, requests = false, purge = false } = flags;
  if (ignoreCase && grep.length === 0) throw swarmError('FLAG_ALONE', { flag: '--ignore-case', other: '--grep' });
  if (flags.force && !purge) throw swarmError('FLAG_ALONE', { flag: '--force', other: '--purge' });
  const filterFlag = FILTER_FLAGS.find((name) => flags[name] !== undefined);
  const conflictingFlag = filterFlag ?? (follow ? 'follow' : flags.tail === 'all' ? undefined : 'tail');
  if (purge && conflictingFlag !== undefined) {
    const instead = 'a purge deletes all lines of a service up to now';
    throw swarmError('FLAG_OUT_OF_PLACE', { flag: `--${conflictingFlag}`, other: '--purge', instead });
  }
  // Validate each pattern separately first, since "(a" and "b)" would be valid once joined.
  for (const pattern of grep.length > 1 ? grep : []) await compilePattern({ pattern, ignore_case: false });
  const pattern = grep.length > 1 ? grep.map((alternative) => `(?:${alternative})`).join('|') : (grep[0] ?? '');
  const filter = { ...parsePeriod(io, flags), pattern, ignore_case: ignoreCase, stdout: true, stderr: true, requests };
  const tail = flags.tail === 'all' ? -1 : parseCount('--tail', flags.tail);
  return {
    follow,
    tail,
    filter,
    matches: await compilePattern(filter),
    searchesStoredLogs: purge || filterFlag !== undefined,
  };
}
