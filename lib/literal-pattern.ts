/** Returns the literal text that a regular expression matches, or undefined if the expression has operators. */
export function parseLiteralPattern(pattern: string): string | undefined {
  const isLiteral = /^(?:[^\\.+*?()|[\]{}^$\n]|\\[!-/:-@[-^`{-~ ])*$/.test(pattern);
  return isLiteral ? pattern.replace(/\\(.)/g, '$1') : undefined;
}
