/** Checks the limits of JSON text in one pass, before it is parsed. The text may be invalid JSON. */
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';

/** Throws BODY_UNREADABLE if the text is nested too deeply, or has too many values. */
export function checkJsonLimits(text: string): void {
  let depth = 0;
  let values = 0;
  for (let at = 0; at < text.length; at++) {
    const char = text[at];
    if (char === '"') at = findStringEnd(text, at) - 1;
    else if (char === ']' || char === '}') depth = Math.max(0, depth - 1);
    else if (char === '[' || char === '{' || char === ',') {
      if (char !== ',' && ++depth > limits.json_depth_max)
        throw createInvalidJsonError(`nested deeper than ${limits.json_depth_max} levels`);
      if (++values > limits.json_values_max) throw createInvalidJsonError(`more than ${limits.json_values_max} values`);
    }
  }
}

/** Returns the position after the string whose opening quote is at `start`, or the end of a text that is cut off. */
function findStringEnd(text: string, start: number): number {
  for (let at = start + 1; at < text.length; at++) {
    if (text[at] === '"') return at + 1;
    if (text[at] === '\\') at++;
  }
  return text.length;
}

export const createInvalidJsonError = (reason: string): Error =>
  swarmError('BODY_UNREADABLE', { problem: `invalid JSON: ${reason}` });
