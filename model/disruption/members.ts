/**
 * Recognizes quorum groups: the tasks that form a clustered data store, such as etcd or a MongoDB replica set, and must
 * therefore stop one at a time.
 */
import { joinPatterns } from '../../lib/programs.js';
import type { ServiceSpec } from '../../proto/types.js';
import { withoutDigest } from '../image/reference.js';
import { STACK_LABEL } from '../labels.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { isNamedBySlot, type MountingTask } from '../volume/names.js';

export interface QuorumGroup {
  /** Identifies the group across all its services. */
  key: string;
  /** The display name: the value of `x-quorum`, or the name of the service. */
  name: string;
}

/**
 * Returns the service's quorum group, or undefined if it is in none. A stack file can name the group with `x-quorum`.
 * Otherwise the group is guessed from the service's volumes.
 */
export function findQuorumGroup(spec: ServiceSpec): QuorumGroup | undefined {
  const { name, labels, quorum } = spec;
  if (quorum?.group) return { key: `${labels[STACK_LABEL] ?? ''}/${quorum.group}`, name: quorum.group };
  return looksClustered(spec) ? { key: name, name } : undefined;
}

/** Whether the user has named a group, or each of several replicas writes to a volume of its own. */
export function looksClustered(spec: ServiceSpec): boolean {
  const { quorum, mode, task_template: template } = spec;
  if (quorum?.group) return true;
  if (quorum?.disabled || (mode.replicated?.replicas ?? 0) < 2) return false;
  const isWritten = (source: string): boolean =>
    template.container_spec.mounts.some((mount) => mount.source === source && !mount.read_only);
  /** A stand-in task, to find out whether a volume's name is a template that contains the slot number. */
  const task: MountingTask = {
    service_id: '',
    service_name: spec.name,
    service_labels: spec.labels,
    slot: 1,
    spec: template,
  };
  return listLocalVolumes(template).some((source) => isWritten(source) && isNamedBySlot(source, task));
}

export const GROUP_NAME_DESCRIPTION = 'a name of up to 63 letters, digits, "_" and "-", other than true and false';

/** "true" and "false" are excluded, because a file or a flag could not distinguish them from booleans. */
export const isGroupName = (name: string): boolean =>
  /^[a-z0-9][\w-]{0,62}$/i.test(name) && !/^(true|false)$/i.test(name);

/** Returns the value of `x-quorum`, or "" if there is none. */
export const formatQuorum = (quorum: ServiceSpec['quorum']): string =>
  quorum?.disabled ? 'false' : (quorum?.group ?? '');

const REPLICATION_SETTING = new RegExp(`(?:^| )(${joinPatterns('clusterSetting')})`);

/** Returns a key that the services of one replica set share, or undefined if the service seems to be in none. */
export function findReplicaSetKey({ labels, task_template }: ServiceSpec): string | undefined {
  const { image, command, args, env } = task_template.container_spec;
  const setting = REPLICATION_SETTING.exec([...command, ...args, ...env].join(' '))?.[1];
  const repository = withoutDigest(image).replace(/:[^/]*$/, '');
  return setting && [labels[STACK_LABEL], repository, setting.replace(/[= ]+/, ' ')].join(' ');
}
