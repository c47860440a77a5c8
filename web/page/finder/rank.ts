/**
 * Filters the entries of the finder (the Ctrl-K command palette) by the user's query, and sorts the best matches first.
 */

/** A lower score is better. Returns undefined if one of the words does not occur in the text. */
function computeScore(words: readonly string[], text: string): number | undefined {
  let score = 0;
  for (const word of words) {
    const parts = text.split(/[\s_.-]+/);
    if (text === word || parts.includes(word)) continue;
    if (parts.some((part) => part.startsWith(word)) || text.startsWith(word)) score += 1;
    else if (text.includes(word)) score += 2;
    else return undefined;
  }
  return score;
}

/** Entries with equal scores keep their order. */
export function rankEntries<Entry extends { text: string }>(entries: readonly Entry[], query: string): Entry[] {
  const words = query.toLowerCase().split(/\s+/).filter(Boolean);
  return entries
    .flatMap((entry) => {
      const score = computeScore(words, entry.text.toLowerCase());
      return score === undefined ? [] : { entry, score };
    })
    .sort((a, b) => a.score - b.score)
    .map(({ entry }) => entry);
}
