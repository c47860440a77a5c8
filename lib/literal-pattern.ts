/** Returns the text that a pattern stands for, or undefined if it has operators. */
export function literalOf(pattern: string): string | undefined {
  const isPlain = /^(?:[^\\.+*?()|[\]{}^$\n]|\\[!-/:-@[-^`{-~ ])*$/.test(pattern);
  return isPlain ? pattern.replace(/\\(.)/g, '$1') : undefined;
}
