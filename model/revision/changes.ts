import type { Network, ServiceRevision } from '../../proto/types.js';
import { withNetworkNames } from '../network/targets.js';
import { serviceDifferences, type Difference } from '../words/differences.js';
import { versionOf } from './version.js';

/** Returns what a revision of a service has changed, or undefined if the previous revision is no longer stored. */
export function revisionDifferences(
  revision: ServiceRevision,
  history: readonly ServiceRevision[],
  networks: readonly Network[],
): Difference[] | undefined {
  const before = history.find(({ number }) => number === revision.number - 1);
  const shown = ({ spec }: ServiceRevision) => withNetworkNames(versionOf(spec), networks);
  return before && serviceDifferences(shown(before), shown(revision));
}
