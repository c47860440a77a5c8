/** Returns the value of a flag that counts something. */
export function countOf<Flag extends string>(values: Record<NoInfer<Flag>, string>, flag: Flag): number {
  if (!/^[1-9]\d*$/.test(values[flag])) throw new Error(`--${flag} takes a whole number above 0`);
  return Number(values[flag]);
}
