/**
 * Formats the warning that announces a downtime, from codes that the managers send. `members` is the size of the
 * clustered data store (such as etcd) to which the service belongs, or 0. `subject` names what the reason is about,
 * such as a volume or a port. The managers may be newer, and send codes that are not listed here.
 */
import { nanosToMillis } from '../../lib/clock.js';
import { formatCount } from '../../lib/format.js';
import type { ServiceDowntime } from '../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { DowntimeAction, DowntimeRemedy } from './downtime.js';
import type { DisruptionReason } from './order.js';

type Phrases<Code extends string> = Record<Code, (downtime: ServiceDowntime) => string>;

const WHEN_BY_ACTION: Phrases<DowntimeAction> = {
  update: () => 'during the update',
  rollback: () => 'during the rollback',
  move: () => 'while it moves to another node',
  volume_move: () => 'while its data moves',
  drain: ({ node, remedy }) => (remedy === 'no_deadline' ? `from the deadline of ${node}` : `while ${node} is drained`),
  reboot: ({ node }) => `while ${node} reboots`,
  restore: () => 'during the restore',
  volume_restore: () => 'at the end of the restore',
  volume_use: () => 'while it changes to other data',
  backup: ({ schedule }) => (schedule === '' ? 'during a backup' : `during each backup (${schedule})`),
};

const describeStop = ({ stopped_tasks: count, members }: ServiceDowntime): string =>
  members > 0 ? 'a member stops first' : count > 1 ? `all ${count} tasks stop first` : 'its only task stops first';
const getUpdateOrRollbackWord = ({ action }: ServiceDowntime): string =>
  action === 'rollback' ? 'rollback' : 'update';
const explainStop =
  (describeCause: (subject: string) => string) =>
  (downtime: ServiceDowntime): string =>
    `${describeStop(downtime)}, since ${describeCause(downtime.subject)}`;

/**
 * Why the service is down. "The method stop" is the backup method that stops the tasks while their volume is read. A
 * successor is the task that replaces a stopped one.
 */
const REASONS: Phrases<DisruptionReason['code']> = {
  configured: (downtime) => `${describeStop(downtime)}, by its ${getUpdateOrRollbackWord(downtime)} order`,
  default: describeStop,
  pod: ({ subject }) => `it shares its network with ${subject || 'another service'}`,
  volume: explainStop(
    (volume) => `it writes to ${volume.startsWith('/') ? 'a volume without a name' : `the volume ${volume}`}`,
  ),
  folder: explainStop((folder) => `it writes to ${folder}`),
  host_port: explainStop((port) => `it has port ${port} of its host`),
  member: explainStop((store) => `it is a member of ${store}`),
  not_ready: explainStop(() => 'it is not ready'),
  no_room: explainStop(() => 'no node has room for a successor beside it'),
  no_successor: () => 'its tasks stop at once, and the new ones start elsewhere',
  deadline: () => 'the deadline leaves no time to start a successor first',
  restore: () => 'the whole stack stops while its data is replaced',
  volume_restore: ({ subject }) => `it stops while the data of the volume ${subject} is replaced`,
  volume_use: ({ subject }) => `it starts again on another copy of the volume ${subject}`,
  no_other_node: () => 'no other node can run it',
  data_on_node: () => 'its data is there',
  volume_move: ({ subject }) => `it stops until the volume ${subject} is complete on the new node`,
  backup: ({ subject, stopped_tasks: count, members }) =>
    `${count > 1 && members === 0 ? `all ${count} tasks stop together` : 'it stops'}, since the volume ${subject} has the method stop`,
};

const START_FIRST = 'the update order start-first';

/**
 * How the user can avoid the downtime. "The method dump" is the backup method that stores the output of a database's
 * dump command. `latest_defaults` switches the cluster to the default settings of the newest version.
 */
const REMEDIES: Phrases<DowntimeRemedy> = {
  parallelism: () => 'To avoid that, set its update parallelism to 1',
  start_first: () => `If two of its tasks may run at once, use ${START_FIRST}`,
  start_first_if_shared: () => `If two of its tasks may write at once, use ${START_FIRST}`,
  check_and_start_first: () => `If two of its tasks may run at once, use a health check and ${START_FIRST}`,
  latest_defaults: () => `To avoid that, use ${START_FIRST}, or run "swarm update --defaults latest"`,
  room: () => 'To avoid that, make room for a second task',
  room_and_start_first: () => `To avoid that, make room for a second task, and use ${START_FIRST}`,
  ingress_port: () => `To avoid that, publish in ingress mode, and use ${START_FIRST}`,
  other_node: () => 'To avoid that, add a node that can run it',
  more_members: () => 'To avoid that, run at least three members',
  no_deadline: () => 'Without --deadline, it keeps running',
  dump: () => 'The method dump needs no stop',
  same_dump: () => 'The method dump with "same_dump: true" needs no stop',
};

const formatPhrase = (phrases: Partial<Phrases<string>>, code: string, downtime: ServiceDowntime): string | undefined =>
  Object.hasOwn(phrases, code) ? phrases[code]?.(downtime) : undefined;

/**
 * Describes how long the reverse proxy queues requests while the service is down (`hold`). A downtime of the kind
 * 'held' is one during which the proxy does that.
 */
function describeRequestQueueing({ hold, has_published_ports }: ServiceDowntime): string {
  const wait = `Its routes' requests wait for up to ${Math.round(nanosToMillis(hold) / 1000)} s`;
  return has_published_ports ? `${wait}, but connections to its published ports fail` : wait;
}

/** Returns for example "Downtime: shop_db is down during the update: its only task stops first, since …". */
export function describeDowntime(downtime: ServiceDowntime): string {
  const { service, action, kind, reason, remedy, members, stopped_tasks: down } = downtime;
  const cause = formatPhrase(REASONS, reason, downtime);
  return [
    `Downtime: ${service} is down ${formatPhrase(WHEN_BY_ACTION, action, downtime) ?? 'for a time'}${cause ? `: ${cause}` : ''}`,
    ...(members > 0 ? [`That stops the store, with ${down} of ${formatCount(members, 'member')} down`] : []),
    ...(kind === 'held' ? [describeRequestQueueing(downtime)] : []),
    ...[formatPhrase(REMEDIES, remedy, downtime) ?? []].flat(),
  ].join('. ');
}

/**
 * Returns the `downtimes` field for the JSON output of a plan or a result. The field is omitted if there is no
 * downtime.
 */
export function encodeDowntimes(downtimes: readonly ServiceDowntime[]): { downtimes?: object[] } {
  const entries = downtimes.map((downtime) => {
    const { service, action, kind, reason, subject } = downtime;
    return { service, action, kind, reason, subject, message: describeDowntime(downtime) };
  });
  return entries.length > 0 ? { downtimes: entries } : {};
}
