/** Selects the few log lines that say most about a crash. */

/** A frame of a stack trace in Node.js, Java, .NET, Ruby, PHP or Go. */
const FRAME = /^(\s+(at |from |\.\.\. \d+ )|#\d+ |\t\S+:\d+|goroutine \d+ |\S+\(.*\)$)/;

/**
 * Returns a range of at most `maxLines` lines. These are the last lines, unless they would begin inside a stack trace.
 * The range then begins at the error message above the trace.
 */
export function tellingLines(lines: readonly string[], most: number): { from: number; to: number } {
  const last = Math.max(0, lines.length - most);
  const isOfTrace = (line: string): boolean => FRAME.test(line) || /^(\s|$)/.test(line);
  const frame = lines.findLastIndex((line) => FRAME.test(line));
  // Node.js prints the fields of the error and its own version below the trace.
  const isAtEnd = frame >= 0 && lines.slice(frame + 1).filter((line) => !isOfTrace(line)).length <= 2;
  const error = isAtEnd ? lines.findLastIndex((line, at) => at < frame && !isOfTrace(line)) : -1;
  // Python prints its error last.
  const from = error >= 0 && error < last && !lines[error]?.startsWith('Traceback') ? error : last;
  return { from, to: Math.min(lines.length, from + most) };
}
