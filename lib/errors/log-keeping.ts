import { row } from './row.js';

/** The lines that nodes keep. */
export const logKeeping = {
  LOG_PATTERN_INVALID: row(
    'the pattern is invalid: {why}. It is a regular expression of RE2: to find one of ( ) [ ] . * + ? | ^ $, put a backslash before it',
    'INVALID_ARGUMENT',
  ),
};
