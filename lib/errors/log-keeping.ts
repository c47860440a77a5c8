import { defineError } from './row.js';

/** Errors of searches in the task logs that nodes retain. */
export const logSearchErrors = {
  LOG_PATTERN_INVALID: defineError(
    'the pattern is invalid: {why}. Patterns are RE2 regular expressions: to match one of ( ) [ ] . * + ? | ^ $, put a backslash before it',
    'INVALID_ARGUMENT',
  ),
  LOG_PATTERN_SLOW: defineError(
    'the pattern took more than {seconds} s for a few lines. Use a simpler one, with fewer repetitions',
    'DEADLINE_EXCEEDED',
  ),
  LOG_PATTERNS_BUSY: defineError(
    '{most} searches with a pattern already run on this node. Try again, or search for a plain word',
    'RESOURCE_EXHAUSTED',
    { retryable: true },
  ),
  LOG_MATCHES_TOO_MANY: defineError(
    'too many matches in logs that only the engine has. Search a shorter time range',
    'RESOURCE_EXHAUSTED',
  ),
};
