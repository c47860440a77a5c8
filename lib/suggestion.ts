/** Suggestions for unknown words, to append to an error's message. Pure functions. */

const SUGGESTIONS_MAX = 3;
/** With more wrong letters than this, the user meant another word. */
const EDIT_DISTANCE_MAX = 3;
/** Comparing more names would block a manager for too long. */
const CANDIDATES_MAX = 2_000;

/** Returns `: did you mean "web"?`, or "" if no known word is similar. */
export const suggestWord = (word: string, known: Iterable<string>): string =>
  formatDidYouMean(findNearestWords(word, known));

/** Returns the known words that are most similar to `word`. */
export function findNearestWords(word: string, known: Iterable<string>): string[] {
  const maxDistance = word.length < 2 ? 0 : Math.min(EDIT_DISTANCE_MAX, Math.max(1, Math.floor(word.length / 3)));
  let matches: string[] = [];
  let bestDistance = maxDistance;
  for (const name of collectCandidates(known)) {
    // "web.7" is a different name than "web.1", not a misspelling of it.
    if (Math.abs(name.length - word.length) > bestDistance || extractDigits(name) !== extractDigits(word)) continue;
    const editDistance = computeEditDistance(word.toLowerCase(), name.toLowerCase(), bestDistance);
    if (editDistance > bestDistance || (editDistance === bestDistance && matches.length === SUGGESTIONS_MAX)) continue;
    matches = editDistance < bestDistance ? [name] : [...matches, name];
    bestDistance = editDistance;
  }
  return matches;
}

/**
 * Suggests names of objects. People often omit the stack's name before "_", or the version of a secret or config at the
 * end ("shop_key.v2"). Of several versions, it suggests the latest.
 */
export function suggestName(ref: string, names: Iterable<string>): string {
  const known = [...collectCandidates(names)];
  const inStacks = ref === '' ? [] : known.filter((name) => name.endsWith(`_${ref}`));
  if (inStacks.length > 0) return formatDidYouMean(inStacks.slice(0, SUGGESTIONS_MAX));
  const versions =
    ref === '' ? [] : known.filter((name) => name.startsWith(`${ref}.v`)).map((name) => name.slice(ref.length + 2));
  const newest = Math.max(...versions.filter((version) => /^\d+$/.test(version)).map(Number));
  return newest > 0 ? formatDidYouMean([`${ref}.v${newest}`]) : suggestWord(ref, known);
}

const IDS_MAX = 10;

/**
 * Lists the possible ids for an ambiguous reference, with the names if they differ, and with other distinguishing
 * details.
 */
export function suggestIds(
  ref: string,
  matches: readonly { id: string; name: string; state?: string | undefined }[],
): string {
  const shown = matches.slice(0, IDS_MAX).map(({ id, name, state = '' }) => {
    const details = [name === ref ? '' : name, state].filter((detail) => detail !== '');
    return details.length === 0 ? id : `${id} (${details.join(', ')})`;
  });
  return `: use an id in place of it: ${shown.join(', ')}${matches.length > IDS_MAX ? ', …' : ''}`;
}

/** Removes duplicates. Returns an empty set if there are too many names. */
function collectCandidates(names: Iterable<string>): ReadonlySet<string> {
  const candidates = new Set<string>();
  for (const name of names) if (candidates.add(name).size > CANDIDATES_MAX) return new Set();
  return candidates;
}

/** Whether an error's message ends with a suggestion. */
export const hasSuggestion = (message: string): boolean => /: did you mean ".+"\?$/.test(message);

function formatDidYouMean(names: readonly string[]): string {
  return names.length === 0 ? '' : `: did you mean ${names.map((name) => `"${name}"`).join(' or ')}?`;
}

const extractDigits = (text: string): string => text.replace(/\D/g, '');

/**
 * Returns the number of missing, additional, wrong and swapped letters (optimal string alignment). The result is exact
 * up to `maxDistance`, and otherwise greater than that: only cells of the table near its diagonal are computed.
 */
function computeEditDistance(a: string, b: string, maxDistance: number): number {
  let previousRow: number[] = [];
  let row = Array.from({ length: maxDistance + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = Math.max(1, i - maxDistance); j <= Math.min(b.length, i + maxDistance); j++) {
      const change = (row[j - 1] ?? Infinity) + (a[i - 1] === b[j - 1] ? 0 : 1);
      const isSwapped = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      const swap = isSwapped ? (previousRow[j - 2] ?? Infinity) + 1 : Infinity;
      next[j] = Math.min(change, swap, (row[j] ?? Infinity) + 1, (next[j - 1] ?? Infinity) + 1);
    }
    [previousRow, row] = [row, next];
  }
  return row[b.length] ?? Infinity;
}
