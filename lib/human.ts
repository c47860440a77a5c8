/** Formats and sorts values the way the lists of the docker command do. */
import type { Millis } from './clock.js';
import { formatBytes } from './format.js';

/** Returns a duration as Docker's lists show it: "About a minute", "3 hours". */
export function formatHumanDuration(ms: Millis): string {
  const seconds = Math.floor(ms / 1000);
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(minutes / 60 + 0.5);
  if (seconds < 1) return 'Less than a second';
  if (seconds === 1) return '1 second';
  if (seconds < 60) return `${seconds} seconds`;
  if (minutes === 1) return 'About a minute';
  if (minutes < 60) return `${minutes} minutes`;
  if (hours === 1) return 'About an hour';
  if (hours < 48) return `${hours} hours`;
  if (hours < 24 * 7 * 2) return `${Math.floor(hours / 24)} days`;
  if (hours < 24 * 30 * 2) return `${Math.floor(hours / 24 / 7)} weeks`;
  if (hours < 24 * 365 * 2) return `${Math.floor(hours / 24 / 30)} months`;
  return `${Math.floor(hours / 24 / 365)} years`;
}

/** Returns a size in units of 1024 with four significant digits, such as "1.938GiB". */
export const formatDockerBytes = (bytes: number): string =>
  formatBytes(bytes, { round: (value) => String(Number(value.toPrecision(4))), space: '' });

/** Returns a word of the API as Docker's lists show it: "Running" for "running". */
export function capitalize(word: string): string {
  return word.charAt(0).toUpperCase() + word.slice(1);
}

/** Returns the Docker API's spelling of an enum value in our .proto files: "on-failure" for "on_failure". */
export const toKebabCase = (word: string): string => word.replaceAll('_', '-');

export const shortenId = (id: string): string => id.slice(0, 12);

/** Truncates a text to at most `width` characters, ending with "…" if it was truncated. */
export function truncateToWidth(text: string, width: number): string {
  const characters = [...text];
  return characters.length <= width ? text : `${characters.slice(0, width - 1).join('')}…`;
}

/**
 * Returns an image reference as lists show it: without Docker Hub's name, and without its digest if it has a tag too.
 */
export function formatFamiliarImage(image: string): string {
  const [reference = '', digest] = image.split('@', 2);
  const tagged = /:[^/]*$/.test(reference);
  const shown = digest !== undefined && !tagged ? image : reference;
  return shown.replace(/^(?:docker\.io|index\.docker\.io)\//, '').replace(/^library\//, '');
}

/**
 * Compares names in the order of Docker's lists: numbers inside names are compared numerically, so that web.2 comes
 * before web.10, and the rest character by character. "Intl.Collator" takes longer to create than a short command may
 * run.
 */
export function compareNaturally(a: string, b: string): number {
  let [i, j] = [0, 0];
  while (i < a.length && j < b.length) {
    const [left, right] = [readDigits(a, i), readDigits(b, j)];
    const areBothNumbers = left !== '' && right !== '';
    const order = areBothNumbers ? compareDigits(left, right) : compareStrings(a.charAt(i), b.charAt(j));
    if (order !== 0) return order;
    i += areBothNumbers ? left.length : 1;
    j += areBothNumbers ? right.length : 1;
  }
  return a.length - i - (b.length - j) || compareStrings(a, b);
}

function readDigits(text: string, index: number): string {
  let end = index;
  while (/\d/.test(text.charAt(end))) end++;
  return text.slice(index, end);
}

/** Compares two strings of digits numerically. They may be too long for a JavaScript number. */
function compareDigits(a: string, b: string): number {
  const [left, right] = [a.replace(/^0+/, ''), b.replace(/^0+/, '')];
  return left.length - right.length || compareStrings(left, right);
}

const compareStrings = (a: string, b: string): number => (a === b ? 0 : a < b ? -1 : 1);
