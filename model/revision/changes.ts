import type { Network, ServiceRevision } from '../../proto/types.js';
import { withNetworkNames } from '../network/targets.js';
import { diffServiceSpecs, type SettingDifference } from '../words/differences.js';
import { toVersionSpec } from './version.js';

/** Returns what a revision of a service has changed, or undefined if the previous revision is no longer stored. */
export function diffServiceRevision(
  revision: ServiceRevision,
  history: readonly ServiceRevision[],
  networks: readonly Network[],
): SettingDifference[] | undefined {
  const before = history.find(({ number }) => number === revision.number - 1);
  const toComparableSpec = ({ spec }: ServiceRevision) => withNetworkNames(toVersionSpec(spec), networks);
  return before && diffServiceSpecs(toComparableSpec(before), toComparableSpec(revision));
}
