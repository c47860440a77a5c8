/** Which entries fit what the user has typed, the best first. */

/** Lower is better. Undefined: a word does not occur. */
function scoreOf(words: readonly string[], text: string): number | undefined {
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

/** Entries that fit equally well keep their order. */
export function ranked<Entry extends { text: string }>(entries: readonly Entry[], query: string): Entry[] {
  const words = query.toLowerCase().split(/\s+/).filter(Boolean);
  return entries
    .flatMap((entry) => {
      const score = scoreOf(words, entry.text.toLowerCase());
      return score === undefined ? [] : { entry, score };
    })
    .sort((a, b) => a.score - b.score)
    .map(({ entry }) => entry);
}
