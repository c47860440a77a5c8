/** What git has listed about the files of a commit. The leader's daemon only has it written, and its client reads it. */

/** The names of the files, each with the output of `git ls-files -z`: with `--stage`, and for the files in Git LFS. */
export const FILE_LISTINGS = { index: 'index.list', lfs: 'lfs.list' } as const;

const SUBMODULE_MODE = '160000 ';

/** Returns the paths in the checkout that lack their content: submodules, and files in Git LFS. */
export function listUnfetchedPaths(readListing: (name: string) => string): string[] {
  const read = (name: string): string[] => readListing(name).split('\0').filter(Boolean);
  const submodules = read(FILE_LISTINGS.index).filter((entry) => entry.startsWith(SUBMODULE_MODE));
  return [...submodules.map((entry) => entry.slice(entry.indexOf('\t') + 1)), ...read(FILE_LISTINGS.lfs)];
}
