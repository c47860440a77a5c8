/** Splits the assignments for an agent into messages of limited size, in the order in which the agent needs them. */
import { limits } from '../../../lib/limits.js';
import type { AssignmentsInput } from '../../../proto/gen/swarm/v1/Assignments.js';
import type { NetworkPosition } from '../../../proto/gen/swarm/v1/NetworkPosition.js';
import type { TaskSpecInput } from '../../../proto/gen/swarm/v1/TaskSpec.js';
import { codec, withField } from '../../../proto/messages.js';
import type { Config, Secret, Task, TaskSpec } from '../../../proto/types.js';
import type { DependencyChanges } from './dependencies.js';
import type { NetworkNews } from './networks/node-networks.js';

const specCodec = codec<TaskSpecInput, TaskSpec>('TaskSpec');
const assignmentsCodec = codec<AssignmentsInput, object>('Assignments');
/** The estimated size of an object besides its measured part: names, labels, times, a status. */
const OTHER_BYTES = 2048;

interface Objects extends DependencyChanges {
  update_tasks: Task[];
  remove_task_ids: string[];
}
export interface Assigned extends Objects {
  networks: NetworkNews | undefined;
}
/**
 * An `Assignments` message before it is encoded. `networks` holds already encoded fields of NetworkChanges, and
 * `packed_records` the encoded items to concatenate.
 */
export interface Message extends Objects {
  kind: 'full' | 'increment' | 'part';
  networks?: Uint8Array[];
  packed_records?: Uint8Array[];
  network_position?: Partial<NetworkPosition>;
  resumes_networks?: boolean;
  needs_no_ack?: boolean;
}

/**
 * Networks, secrets and configs come before the tasks that use them. Tasks, secrets and configs are removed in the last
 * message. All messages of a full set except the last are of kind `part`. An increment that is too large becomes
 * several increments, and an empty increment becomes no message.
 */
export function messagesOf(
  kind: 'full' | 'increment',
  assigned: Assigned,
  bytesMax: number = limits.assignments_bytes_max,
): Message[] {
  const messages: Message[] = [];
  let room = 0;
  const into = (bytes: number): Message => {
    if (messages.length === 0 || bytes > room) {
      messages.push(empty(kind === 'full' ? 'part' : kind));
      room = bytesMax;
    }
    room -= bytes;
    return messages.at(-1) as Message;
  };
  const { networks, remove_task_ids, remove_secret_ids, remove_config_ids } = assigned;
  // A full set always mentions networks, even if there are none: the agent confirms them.
  if (kind === 'full') into(0).networks = [];
  for (const field of networks?.fields ?? []) (into(field.length).networks ??= []).push(field);
  for (const item of networks?.packed ?? []) {
    const message = into(item.length);
    message.networks ??= [];
    (message.packed_records ??= []).push(item);
  }
  const lastWithNetworks = messages.at(-1);
  if (networks && lastWithNetworks) {
    // The last message with networks must carry the position: an agent forgets its position with each message that has
    // networks but no position.
    const isKnown = networks.keepsScope && messages.length === 1;
    lastWithNetworks.network_position = isKnown ? { index: networks.position.index } : networks.position;
    lastWithNetworks.needs_no_ack = kind === 'increment' && networks.onlyAdds;
  }

  if (assigned.project_versions) into(OTHER_BYTES).project_versions = assigned.project_versions;
  for (const secret of assigned.update_secrets) into(payloadBytes(secret)).update_secrets.push(secret);
  for (const config of assigned.update_configs) into(payloadBytes(config)).update_configs.push(config);
  for (const task of assigned.update_tasks) into(specBytes(task.spec) + OTHER_BYTES).update_tasks.push(task);
  if (remove_task_ids.length + remove_secret_ids.length + remove_config_ids.length > 0)
    Object.assign(into(0), { remove_task_ids, remove_secret_ids, remove_config_ids });
  if (kind === 'full') Object.assign(into(0), { kind, resumes_networks: networks?.resumes ?? false });
  return messages;
}

/** Returns the encoded ManagerMessage. */
export function encodeAssignments({ networks, packed_records, ...others }: Message, sequence: number): Buffer {
  const packed = packed_records && { packed_records: Buffer.concat(packed_records) };
  const own = assignmentsCodec.encode({ ...others, ...packed, sequence });
  const fields = networks ? [own, ...withField('Assignments', 'networks', networks)] : [own];
  return Buffer.concat(withField('ManagerMessage', 'assignments', fields));
}

/** The tasks of one version of a service share a spec object. */
const measured = new WeakMap<TaskSpec, number>();
function specBytes(spec: TaskSpec): number {
  const bytes = measured.get(spec) ?? specCodec.encode(spec).length;
  measured.set(spec, bytes);
  return bytes;
}

/** Labels are not counted: they have a limit, most objects have none, and the message has room to spare. */
const payloadBytes = ({ spec }: Secret | Config): number => spec.data.length + OTHER_BYTES;

const empty = (kind: Message['kind']): Message => ({
  kind,
  update_tasks: [],
  remove_task_ids: [],
  update_secrets: [],
  remove_secret_ids: [],
  update_configs: [],
  remove_config_ids: [],
});
