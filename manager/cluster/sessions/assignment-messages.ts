/**
 * Splits the assignments for an agent (its tasks, secrets, configs and network state) into messages of limited size, in
 * the order in which the agent needs them. An agent first gets all its assignments (a full set), and then only the
 * changes (increments).
 *
 * The messages also carry a checkpoint of the network state (`network_position`), from which the agent can resume after
 * a reconnect. This "position" consists of an index of the cluster store, and a "scope", which lists the parts of the
 * network state that the agent has: networks, and groups of their records.
 */
import { limits } from '../../../lib/limits.js';
import type { AssignmentsInput } from '../../../proto/gen/swarm/v1/Assignments.js';
import type { NetworkPosition } from '../../../proto/gen/swarm/v1/NetworkPosition.js';
import type { TaskSpecInput } from '../../../proto/gen/swarm/v1/TaskSpec.js';
import { getCodec, wrapInField } from '../../../proto/messages.js';
import type { Config, Secret, Task, TaskSpec } from '../../../proto/types.js';
import type { DependencyChanges } from './dependencies.js';
import type { NetworkDelta } from './networks/node-networks.js';

const specCodec = getCodec<TaskSpecInput, TaskSpec>('TaskSpec');
const assignmentsCodec = getCodec<AssignmentsInput, object>('Assignments');
/** The estimated size of an object besides its measured part: names, labels, times, a status. */
const OBJECT_OVERHEAD_BYTES = 2048;

interface ObjectChanges extends DependencyChanges {
  update_tasks: Task[];
  remove_task_ids: string[];
}
export interface NodeAssignments extends ObjectChanges {
  networks: NetworkDelta | undefined;
}
/**
 * An `Assignments` message before it is encoded. `networks` holds already encoded fields of NetworkChanges, and
 * `packed_records` network records in a compact encoding, to be concatenated.
 */
export interface AssignmentsMessage extends ObjectChanges {
  kind: 'full' | 'increment' | 'part';
  networks?: Uint8Array[];
  packed_records?: Uint8Array[];
  network_position?: Partial<NetworkPosition>;
  resumes_networks?: boolean;
  needs_no_ack?: boolean;
}

/**
 * Networks, secrets, configs and `project_versions` (the versions of the uploaded files that tasks mount) come before
 * the tasks that use them. Tasks, secrets and configs are removed in the last message. All messages of a full set
 * except the last are of kind `part`. An increment that is too large becomes several increments, and an empty increment
 * becomes no message.
 */
export function splitAssignments(
  kind: 'full' | 'increment',
  assignments: NodeAssignments,
  bytesMax: number = limits.assignments_bytes_max,
): AssignmentsMessage[] {
  const messages: AssignmentsMessage[] = [];
  let bytesLeft = 0;
  const reserveRoom = (bytes: number): AssignmentsMessage => {
    if (messages.length === 0 || bytes > bytesLeft) {
      messages.push(createEmptyMessage(kind === 'full' ? 'part' : kind));
      bytesLeft = bytesMax;
    }
    bytesLeft -= bytes;
    return messages.at(-1) as AssignmentsMessage;
  };
  const { networks, remove_task_ids, remove_secret_ids, remove_config_ids } = assignments;
  // A full set always has the field `networks`, even if it is empty, because the agent must acknowledge the network
  // state.
  if (kind === 'full') reserveRoom(0).networks = [];
  for (const field of networks?.fields ?? []) (reserveRoom(field.length).networks ??= []).push(field);
  for (const item of networks?.packed ?? []) {
    const message = reserveRoom(item.length);
    message.networks ??= [];
    (message.packed_records ??= []).push(item);
  }
  const lastWithNetworks = messages.at(-1);
  if (networks && lastWithNetworks) {
    // The last message with networks must carry the position: an agent forgets its position with each message that has
    // networks but no position. So an unchanged scope can be left out only if there is a single message.
    const isScopeKnown = networks.keepsScope && messages.length === 1;
    lastWithNetworks.network_position = isScopeKnown ? { index: networks.position.index } : networks.position;
    lastWithNetworks.needs_no_ack = kind === 'increment' && networks.onlyAdds;
  }

  if (assignments.project_versions) reserveRoom(OBJECT_OVERHEAD_BYTES).project_versions = assignments.project_versions;
  for (const secret of assignments.update_secrets)
    reserveRoom(estimateSecretOrConfigBytes(secret)).update_secrets.push(secret);
  for (const config of assignments.update_configs)
    reserveRoom(estimateSecretOrConfigBytes(config)).update_configs.push(config);
  for (const task of assignments.update_tasks)
    reserveRoom(getSpecBytes(task.spec) + OBJECT_OVERHEAD_BYTES).update_tasks.push(task);
  if (remove_task_ids.length + remove_secret_ids.length + remove_config_ids.length > 0)
    Object.assign(reserveRoom(0), { remove_task_ids, remove_secret_ids, remove_config_ids });
  if (kind === 'full') Object.assign(reserveRoom(0), { kind, resumes_networks: networks?.resumes ?? false });
  return messages;
}

/** Returns the encoded ManagerMessage. */
export function encodeAssignments(
  { networks, packed_records, ...others }: AssignmentsMessage,
  sequence: number,
): Buffer {
  const packed = packed_records && { packed_records: Buffer.concat(packed_records) };
  const encodedFields = assignmentsCodec.encode({ ...others, ...packed, sequence });
  const fields = networks ? [encodedFields, ...wrapInField('Assignments', 'networks', networks)] : [encodedFields];
  return Buffer.concat(wrapInField('ManagerMessage', 'assignments', fields));
}

/** The tasks of one version of a service share a spec object. */
const specSizeCache = new WeakMap<TaskSpec, number>();
function getSpecBytes(spec: TaskSpec): number {
  return specSizeCache.getOrInsertComputed(spec, () => specCodec.encode(spec).length);
}

/** Labels are not counted: they have a limit, most objects have none, and the message has room to spare. */
const estimateSecretOrConfigBytes = ({ spec }: Secret | Config): number => spec.data.length + OBJECT_OVERHEAD_BYTES;

const createEmptyMessage = (kind: AssignmentsMessage['kind']): AssignmentsMessage => ({
  kind,
  update_tasks: [],
  remove_task_ids: [],
  update_secrets: [],
  remove_secret_ids: [],
  update_configs: [],
  remove_config_ids: [],
});
