/** The patterns of log searches: RE2 regular expressions, which match in linear time. */
import { ESCAPE_BYTE, stripColours } from '../../lib/ansi.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { parseLiteralPattern } from '../../lib/literal-pattern.js';
import type { LogFilter } from '../../proto/gen/swarm/v1/LogFilter.js';

export type LogPatternSource = Pick<LogFilter, 'pattern' | 'ignore_case'>;

/** Whether a line matches, ignoring its color codes. A long line with a large pattern can still take seconds. */
export type LogLineMatcher = (line: Buffer) => boolean;

/** Throws LOG_PATTERN_INVALID. The RE2 library is loaded only for patterns that are not literals. */
export async function compilePattern({ pattern, ignore_case }: LogPatternSource): Promise<LogLineMatcher> {
  const invalidPatternError = (why: string): Error => swarmError('LOG_PATTERN_INVALID', { why });
  if (pattern.length > limits.log_pattern_length_max)
    throw invalidPatternError(`it has more than ${limits.log_pattern_length_max} characters`);
  if (pattern === '') return () => true;
  const literal = ignore_case ? undefined : parseLiteralPattern(pattern);
  if (literal !== undefined) {
    const bytes = Buffer.from(literal);
    return (line) =>
      line.includes(ESCAPE_BYTE) ? stripColours(line.toString()).includes(literal) : line.includes(bytes);
  }
  const { RE2JS } = await import('re2js');
  let compiled: InstanceType<typeof RE2JS>;
  try {
    compiled = RE2JS.compile(pattern, ignore_case ? RE2JS.CASE_INSENSITIVE : 0);
  } catch (error) {
    throw invalidPatternError(getErrorMessage(error).replace(/^error parsing regexp: /, ''));
  }
  if (compiled.programSize() > limits.log_pattern_steps_max)
    throw invalidPatternError('its repetitions make it too large');
  return (line) => compiled.test(stripColours(line.toString()));
}
