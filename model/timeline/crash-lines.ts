/** Selects the few log lines that say most about a crash. */

/** A frame of a stack trace in Node.js, Java, .NET, Ruby, PHP or Go. */
const STACK_FRAME_PATTERN = /^(\s+(at |from |\.\.\. \d+ )|#\d+ |\t\S+:\d+|goroutine \d+ |\S+\(.*\)$)/;

/**
 * Returns a range of at most `maxLines` lines. These are the last lines, unless they would begin inside a stack trace.
 * The range then begins at the error message above the trace.
 */
export function selectCrashLines(lines: readonly string[], maxLines: number): { from: number; to: number } {
  const tailStart = Math.max(0, lines.length - maxLines);
  const isTraceLine = (line: string): boolean => STACK_FRAME_PATTERN.test(line) || /^(\s|$)/.test(line);
  const lastFrame = lines.findLastIndex((line) => STACK_FRAME_PATTERN.test(line));
  // Allow two other lines after the last frame: Node.js prints the error's fields and its own version below the trace.
  const endsWithTrace = lastFrame >= 0 && lines.slice(lastFrame + 1).filter((line) => !isTraceLine(line)).length <= 2;
  const errorLine = endsWithTrace ? lines.findLastIndex((line, index) => index < lastFrame && !isTraceLine(line)) : -1;
  // A Python traceback has its error message at the end, so the last lines are the right ones for it.
  const from =
    errorLine >= 0 && errorLine < tailStart && !lines[errorLine]?.startsWith('Traceback') ? errorLine : tailStart;
  return { from, to: Math.min(lines.length, from + maxLines) };
}
