/**
 * Matches errors of the PostgreSQL server and of pg_basebackup. "terminating" messages are skipped, since they only
 * follow the real cause.
 */
const ERROR_PATTERN = /\b(?:FATAL|PANIC|error): +(?!terminating)(.+)/;

/** Returns the last two errors in the log of a PostgreSQL standby, or "". */
export const extractLastErrors = (lines: readonly string[]): string =>
  [...new Set(lines.flatMap((line) => ERROR_PATTERN.exec(line)?.[1] ?? []).reverse())].slice(0, 2).reverse().join('; ');
