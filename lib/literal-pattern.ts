/** Returns the literal text that a regular expression matches, or undefined if the expression has operators. */
export function literalOf(pattern: string): string | undefined {
  const isPlain = /^(?:[^\\.+*?()|[\]{}^$\n]|\\[!-/:-@[-^`{-~ ])*$/.test(pattern);
  return isPlain ? pattern.replace(/\\(.)/g, '$1') : undefined;
}
