/**
 * Reads the state of a database's standby from the record of the primary's volume. Its own volume is called a clone.
 */
import type { Volume, VolumeCopy } from '../../proto/types.js';
import { STACK_LABEL, STANDBY_LABEL } from '../labels.js';
import { withEpoch } from './marks.js';

/**
 * The PostgreSQL role (user) with which the standby connects to the primary. The name of its replication slot begins
 * with this name.
 */
export const STANDBY_ROLE = 'swarm_standby';

export const shouldHaveStandby = ({ in_use, policy }: Volume): boolean => in_use && policy.standby;

/**
 * Whether the standby has every confirmed commit of the primary, and is ready to take over. The volume's `generation`
 * rises when its data is replaced, so a standby of another generation has other data.
 */
export const isStandbyInSync = ({ standby, generation }: Volume): boolean =>
  standby?.phase === 'in_sync' && standby.generation === generation;

/** Whether these are the labels of a standby's service or secret, which belong to no stack. */
export const isStandby = (labels: Record<string, string>): boolean =>
  labels[STANDBY_LABEL] !== undefined && labels[STACK_LABEL] === undefined;

/** Returns the name of the service and the secret of the standby with this id. */
export const formatStandbyName = (id: string): string => `swarm-standby-${id}`;
/**
 * Returns the name of a standby's volume. The managers keep no record of a volume whose name contains a node's id, so
 * they keep none of this one.
 */
export const formatCloneVolumeName = (id: string, nodeId: string): string => `${formatStandbyName(id)}-${nodeId}`;
export const isClone = ({ name }: VolumeCopy): boolean => name.startsWith(formatStandbyName(''));

/**
 * Whether no standby is in sync, but the managers are working on one. They need a user's help if the standby's
 * `trouble` is `impossible` (none can get in sync until a user changes something), or is `failing` on a node where a
 * standby has already failed.
 */
export function isAwaitingStandbySync(volume: Volume): boolean {
  const { trouble, node_id = '', failed_nodes = {} } = volume.standby ?? {};
  const needsUser = trouble === 'impossible' || (trouble === 'failing' && Object.hasOwn(failed_nodes, node_id));
  return shouldHaveStandby(volume) && volume.has_data && !isStandbyInSync(volume) && !needsUser;
}

/**
 * Returns the current and former standbys that have a volume. `left` maps each former standby to the node that still
 * has its volume.
 */
export const listClones = ({ standby }: Volume): [id: string, nodeId: string][] =>
  Object.entries({ ...standby?.left, ...(standby?.id && { [standby.id]: standby.node_id }) });
/**
 * Like `listClones`, but leaves out a standby that was promoted, because the promotion has emptied its volume. A
 * promotion makes the standby's id the volume's `mark`. The mark also has a counter at its end, which `withEpoch(mark,
 * 0)` removes for the comparison.
 */
export const listClonesWithData = (volume: Volume): [id: string, nodeId: string][] =>
  listClones(volume).filter(([id]) => id !== withEpoch(volume.mark, 0));
