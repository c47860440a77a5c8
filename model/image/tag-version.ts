/** Orders two images of one repository by the version numbers in their tags. */
import { toFullImageName, withoutDigest } from './reference.js';

/** A longer number without dots may be a commit's hash. What follows a hyphen names a variant, as in "-alpine". */
const VERSION_TAG = /^(.*):v?(\d+(?:\.\d+)+|\d{1,4})(-[^/]*)?$/;

interface TagVersion {
  repository: string;
  numbers: number[];
  variant: string;
}

/** Returns a negative number if `a` has the lower version, and 0 if the tags do not tell, as with "1.25" and "1.25.4". */
export function compareTagVersions(a: string, b: string): number {
  const [first, second] = [parseTagVersion(a), parseTagVersion(b)];
  if (!first || first.repository !== second?.repository) return 0;
  return first.numbers.map((number, index) => number - (second.numbers[index] ?? number)).find(Boolean) ?? 0;
}

export function parseTagVersion(image: string): TagVersion | undefined {
  const [, repository, version, variant = ''] = VERSION_TAG.exec(toFullImageName(withoutDigest(image))) ?? [];
  return repository && version ? { repository, numbers: version.split('.').map(Number), variant } : undefined;
}
