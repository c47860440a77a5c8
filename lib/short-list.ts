/** Joins the first `maxShown` names, and counts the rest: "host-1, host-2 and 40 more". */
export function formatShortList(names: readonly string[], maxShown = 5): string {
  const omitted = names.length - maxShown;
  return names.slice(0, maxShown).join(', ') + (omitted > 0 ? ` and ${omitted} more` : '');
}
