/**
 * Rules about feature levels. The cluster's level is the lowest of its managers, and no feature above it may be stored.
 */
import { swarmError } from '../../../lib/errors.js';
import { FEATURE_LEVEL, LAST_RELEASE } from '../../../lib/version.js';
import type { FeatureDetector } from '../../../model/features/features.js';
import type { Feature } from '../../../model/features/table.js';
import type { Cluster, Node } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { getNodeName } from './resolve.js';
import { getEffectiveRole } from './role.js';

export const getClusterLevel = (view: StoreView): number => view.cluster()?.feature_level ?? 0;
export const getNodeLevel = (node: Node): number => node.description?.feature_level ?? 0;

/** Includes nodes that are being promoted, and demoted nodes that are still members of the raft group. */
const listManagers = (view: StoreView): Node[] =>
  [...view.nodes.values()].filter((node) => getEffectiveRole(node) === 'manager');

/** The level that an unavailable manager last reported may be outdated: it could return with an older version. */
const isUnavailable = ({ status, manager_status }: Node): boolean =>
  status.state !== 'ready' || manager_status?.reachability === 'unreachable';

/**
 * Returns the level that the cluster should have: the lowest of its managers, but never less than its current level. A
 * cluster that is older than the last release waits for no manager, since those of its version are refused.
 */
export function computeNextClusterLevel(view: StoreView): number {
  if (getClusterLevel(view) < LAST_RELEASE.level) return FEATURE_LEVEL;
  const managers = listManagers(view);
  if (managers.length === 0 || managers.some(isUnavailable)) return getClusterLevel(view);
  return Math.max(getClusterLevel(view), Math.min(...managers.map(getNodeLevel)));
}

/**
 * Throws FEATURE_UNAVAILABLE if `message` uses a feature above the cluster's level. `type` is the message's name in
 * proto/.
 */
export function checkFeaturesAvailable(
  features: FeatureDetector,
  view: StoreView,
  type: string,
  message: object,
): void {
  const level = getClusterLevel(view);
  const missing = features.findUsedAbove(level, type, message);
  const needed = missing[0]?.level;
  if (needed === undefined) return;
  const remedy = describeRemedy(listManagers(view), needed);
  throw swarmError('FEATURE_UNAVAILABLE', { features: formatFeatureNames(missing), needed, level, remedy });
}

function describeRemedy(managers: readonly Node[], needed: number): string {
  const formatNames = (nodes: Node[]): string => nodes.map(getNodeDisplayName).sort().join(', ');
  const [outdated, unavailable] = [
    formatNames(managers.filter((node) => getNodeLevel(node) < needed)),
    formatNames(managers.filter(isUnavailable)),
  ];
  const steps = [
    ...(outdated ? [`Upgrade swarm-ts on these managers: ${outdated}`] : []),
    ...(unavailable ? [`Bring back or remove these managers, which are down: ${unavailable}`] : []),
  ];
  return steps.join('. ') || 'The level is about to rise: try again';
}

/**
 * Throws MANAGER_TOO_OLD if a node of this level may not become a manager. `node` is omitted if it is not stored yet.
 */
export function checkMayBecomeManager(view: StoreView, level: number, node?: Node): void {
  const needed = getClusterLevel(view);
  if (level >= needed) return;
  throw swarmError('MANAGER_TOO_OLD', { node: node ? `node ${getNodeDisplayName(node)}` : 'this host', level, needed });
}

/** Throws STATE_TOO_NEW if this version would drop parts of the cluster's state, or fail to read them. */
export function checkStateReadable(cluster: Pick<Cluster, 'feature_level'> | undefined): void {
  const needed = cluster?.feature_level ?? 0;
  if (needed > FEATURE_LEVEL) throw swarmError('STATE_TOO_NEW', { needed, level: FEATURE_LEVEL });
}

export interface StoredSpec {
  /** The object that has the specification, such as "service web". */
  subject: string;
  /** The specification's message name in the .proto files. */
  type: string;
  spec: object;
}

/**
 * Throws CALLER_TOO_OLD if a stored specification has features above the caller's level. An update replaces the whole
 * specification with the caller's copy, which would drop those features. The manager does not merge them back in, since
 * an older client cannot know how its change affects features that it cannot see.
 */
export function checkCallerLevel(features: FeatureDetector, level: number, { subject, type, spec }: StoredSpec): void {
  const unknown = features.findUsedAbove(level, type, spec);
  const needed = unknown[0]?.level;
  if (needed !== undefined)
    throw swarmError('CALLER_TOO_OLD', { what: subject, features: formatFeatureNames(unknown), level, needed });
}

export const getNodeDisplayName = (node: Node): string => getNodeName(node) || node.id;
const formatFeatureNames = (features: readonly Feature[]): string => features.map(({ name }) => name).join(', ');
