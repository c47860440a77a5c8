/** Names the revision that a restore stores. The set may itself be of a restored revision, whose set is left out. */
export function formatRestoredReleaseName({ id, release }: { id: string; release: string }): string {
  const original = release.replace(/^(backup set \w+(: |$))+/, '');
  return `backup set ${id}${original && `: ${original}`}`;
}
