/** Joins the first `maxShown` names, and counts the rest: "host-1, host-2 and 40 more". */
export function someOf(names: readonly string[], most = 5): string {
  const more = names.length - most;
  return names.slice(0, most).join(', ') + (more > 0 ? ` and ${more} more` : '');
}
