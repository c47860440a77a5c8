/** Divides test files among machines. Pure: each machine must come to the same division. */

export interface Shard {
  /** From 1 to `count`. */
  number: number;
  count: number;
}

export function parseShard(text: string): Shard {
  const [, number = 0, count = 0] = (/^(\d{1,3})\/(\d{1,3})$/.exec(text) ?? []).map(Number);
  if (number < 1 || number > count) throw new Error(`--shard takes K/N with K from 1 to N, such as 2/8, not "${text}"`);
  return { number, count };
}

/** Gives the longest file that is left to the shard with the least work. */
export function inShard(files: readonly string[], shard: Shard, secondsOf: (file: string) => number): string[] {
  const work = Array.from({ length: shard.count }, () => 0);
  const longestFirst = files.toSorted().sort((a, b) => secondsOf(b) - secondsOf(a));
  return longestFirst.filter((file) => {
    const least = Math.min(...work);
    const at = work.indexOf(least);
    work[at] = least + secondsOf(file);
    return at + 1 === shard.number;
  });
}
