import { row } from './row.js';

/** The lines that nodes keep. */
export const logKeeping = {
  LOG_PATTERN_INVALID: row(
    'the pattern is invalid: {why}. It is a regular expression of RE2: to find one of ( ) [ ] . * + ? | ^ $, put a backslash before it',
    'INVALID_ARGUMENT',
  ),
  LOG_PATTERN_SLOW: row(
    'the pattern took more than {seconds} s for a few lines. Use a simpler one, with fewer repetitions',
    'DEADLINE_EXCEEDED',
  ),
  LOG_PATTERNS_BUSY: row(
    '{most} searches with a pattern already run on this node. Try again, or search for a plain word',
    'RESOURCE_EXHAUSTED',
    true,
  ),
  LOG_MATCHES_TOO_MANY: row(
    'too many lines match that only the engine has. Search a shorter time',
    'RESOURCE_EXHAUSTED',
  ),
};
