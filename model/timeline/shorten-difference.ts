import { truncateToWidth, formatFamiliarImage } from '../../lib/human.js';
import type { SettingDifference } from '../words/differences.js';

const VALUE_WIDTH = 60;

/**
 * Shortens the old and new value of a changed setting so that they fit on one line, unless they would then look the
 * same.
 */
export function shortenDifference(difference: SettingDifference): SettingDifference {
  const { key } = difference;
  const shorten = (value: string | null): string | null =>
    value && truncateToWidth(key === 'image' ? formatFamiliarImage(value) : value, VALUE_WIDTH);
  const [old, next] = [shorten(difference.old), shorten(difference.new)];
  return old === next ? difference : { key, old, new: next };
}
