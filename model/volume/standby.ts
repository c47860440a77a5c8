/** What the record of a volume says about the standby of its database. */
import type { Volume, VolumeCopy } from '../../proto/types.js';
import { STACK_LABEL, STANDBY_LABEL } from '../labels.js';
import { withEpoch } from './marks.js';

/** The standby's role in the database. The name of its replication slot begins with it. */
export const STANDBY_ROLE = 'swarm_standby';

export const wantsStandby = ({ in_use, policy }: Volume): boolean => in_use && policy.standby;

/** Whether the standby has every confirmed commit of the true copy, and waits to take over. */
export const isInSync = ({ standby, generation }: Volume): boolean =>
  standby?.phase === 'in_sync' && standby.generation === generation;

/** Whether these labels are those of a standby's service or its secret. They belong to no stack. */
export const isStandby = (labels: Record<string, string>): boolean =>
  labels[STANDBY_LABEL] !== undefined && labels[STACK_LABEL] === undefined;

/** Of a standby's service and of its secret. `id`: that of the standby. */
export const standbyName = (id: string): string => `swarm-standby-${id}`;
/** With the node in its name, the volume gets no record. */
export const cloneVolume = (id: string, nodeId: string): string => `${standbyName(id)}-${nodeId}`;
export const isClone = ({ name }: VolumeCopy): boolean => name.startsWith(standbyName(''));

/** Whether no standby is in sync, but the managers are working on one. */
export function awaitsSync(volume: Volume): boolean {
  const { trouble, node_id = '', failed_nodes = {} } = volume.standby ?? {};
  const needsUser = trouble === 'impossible' || (trouble === 'failing' && Object.hasOwn(failed_nodes, node_id));
  return wantsStandby(volume) && volume.has_data && !isInSync(volume) && !needsUser;
}

/** Returns the present and former standbys that have a volume. */
export const clonesOf = ({ standby }: Volume): [id: string, nodeId: string][] =>
  Object.entries({ ...standby?.left, ...(standby?.id && { [standby.id]: standby.node_id }) });
/** The true copy has its mark from the standby that it once was, whose volume the promotion has emptied. */
export const filledClones = (volume: Volume): [id: string, nodeId: string][] =>
  clonesOf(volume).filter(([id]) => id !== withEpoch(volume.mark, 0));
