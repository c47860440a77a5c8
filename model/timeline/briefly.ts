import { ellipsis, familiarImage } from '../../lib/human.js';
import type { Difference } from '../words/differences.js';

const VALUE_WIDTH = 60;

/**
 * Shortens the old and new value of a difference so that they fit on one line, unless they would then look the same.
 */
export function briefly(difference: Difference): Difference {
  const { key } = difference;
  const short = (value: string | null): string | null =>
    value && ellipsis(key === 'image' ? familiarImage(value) : value, VALUE_WIDTH);
  const [old, next] = [short(difference.old), short(difference.new)];
  return old === next ? difference : { key, old, new: next };
}
