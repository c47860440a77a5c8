/**
 * Formats the warning that announces a downtime, from codes that the managers send. `members` is the size of the
 * clustered data store (such as etcd) to which the service belongs, or 0. `subject` names what the reason is about,
 * such as a volume or a port. The managers may be newer, and send codes that are not listed here.
 */
import { nanosToMillis, type Nanos } from '../../lib/clock.js';
import { formatCount } from '../../lib/format.js';
import { formatShortList } from '../../lib/short-list.js';
import type { AffectedSite } from '../../proto/gen/swarm/v1/AffectedSite.js';
import type { ServiceDowntime } from '../../proto/gen/swarm/v1/ServiceDowntime.js';
import { describeAnonymousVolume, formatCacheAdvice } from '../volume/anonymous.js';
import type { DowntimeAction, DowntimeRemedy } from './downtime.js';
import { formatSetting } from '../service/label-settings.js';
import { OPT_OUT_ADVICE } from './member-wait.js';
import type { DisruptionReason } from './order.js';

type Phrases<Code extends string> = Record<Code, (downtime: ServiceDowntime) => string>;

const WHEN_BY_ACTION: Phrases<DowntimeAction> = {
  update: () => 'during the update',
  rollback: () => 'during the rollback',
  move: () => 'while it moves to another node',
  volume_move: ({ reason }) => (reason === 'switchover' ? 'during the switchover' : 'while its data moves'),
  conversion: () => 'during the conversion',
  drain: ({ node, remedy }) => (remedy === 'no_deadline' ? `from the deadline of ${node}` : `while ${node} is drained`),
  reboot: ({ node }) => `while ${node} reboots`,
  restore: () => 'during the restore',
  volume_restore: () => 'at the end of the restore',
  volume_use: ({ reason }) =>
    reason === 'no_node_for_copy' ? 'until a node can take it' : 'while it changes to other data',
  backup: ({ schedule }) => (schedule === '' ? 'during a backup' : `during each backup (${schedule})`),
};

const describeStop = ({ stopped_tasks: count, members }: ServiceDowntime): string =>
  members > 0 ? 'a member stops first' : count > 1 ? `all ${count} tasks stop first` : 'its only task stops first';
/** A line on several services has no subject if theirs differ. */
function nameVolume(subject: string): string {
  if (subject.startsWith('/')) return describeAnonymousVolume(subject);
  return subject === '' ? 'its volume' : `the volume ${subject}`;
}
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
  volume: explainStop((volume) => `it writes to ${nameVolume(volume)}`),
  folder: explainStop((folder) => `it writes to ${folder || 'a host folder'}`),
  unchecked_server: explainStop(() => 'it is a database server without a health check'),
  host_port: explainStop((port) => `it has ${port ? `port ${port}` : 'a port'} of its host`),
  member: explainStop((store) => `it is a member of ${store || 'a store'}`),
  not_ready: explainStop(() => 'it is not ready'),
  no_room: explainStop(() => 'no node has room for a successor beside it'),
  no_successor: () => 'its tasks stop at once, and the new ones start elsewhere',
  deadline: () => 'the deadline leaves no time to start a successor first',
  restore: () => 'the whole stack stops while its data is replaced',
  volume_restore: ({ subject }) => `it stops while the data of ${nameVolume(subject)} is replaced`,
  volume_use: ({ subject }) => `it starts again on another copy of ${nameVolume(subject)}`,
  no_node_for_copy: ({ subject }) => `no node that suits it may use the chosen data of ${nameVolume(subject)}`,
  conversion: ({ subject }) => `it stops while the last changes in ${subject || 'its folder'} are copied`,
  switchover: () => 'it stops until its standby has taken over',
  no_other_node: () => 'no other node can run it',
  data_on_node: () => 'its data is there',
  data_not_moved: () => 'it stops before another node can take over its data',
  volume_move: ({ subject }) => `it stops until ${nameVolume(subject)} is complete on the new node`,
  backup: ({ subject, stopped_tasks: count, members }) =>
    `${count > 1 && members === 0 ? `all ${count} tasks stop together` : 'it stops'}, since ${nameVolume(subject)} has the method stop`,
};

const START_FIRST = 'the update order start-first';
const FREEZE_ADVICE = 'The method freeze needs no stop, for about 1 GB of changing files that survive a power loss';

/**
 * How the user can avoid the downtime. "The method dump" is the backup method that stores the output of a database's
 * dump command.
 */
const REMEDIES: Phrases<DowntimeRemedy> = {
  parallelism: () => 'To avoid that, set its update parallelism to 1',
  start_first: () => `If two of its tasks may run at once, use ${START_FIRST}`,
  start_first_if_shared: () => `If two of its tasks may write at once, use ${START_FIRST}`,
  cache_volume: ({ subject }) => formatCacheAdvice([subject || 'PATH']),
  check_and_start_first: () => `If two of its tasks may run at once, use a health check and ${START_FIRST}`,
  room: () => 'To avoid that, make room for a second task',
  room_and_start_first: () => `To avoid that, make room for a second task, and use ${START_FIRST}`,
  ingress_port: () => `To avoid that, publish in ingress mode, and use ${START_FIRST}`,
  other_node: () => 'To avoid that, add a node that can run it',
  more_members: () => 'To avoid that, run at least three members',
  quorum: () => `To stop the servers of its replica set in turn, give each ${formatSetting('x-quorum', 'NAME')}`,
  no_deadline: ({ reason }) =>
    `Without --deadline, it keeps running${reason === 'data_not_moved' ? ' until then' : ''}`,
  freeze: () => FREEZE_ADVICE,
  live: () => `${FREEZE_ADVICE}. For more, if it has only plain files and no database, use live`,
  dump: () => `${FREEZE_ADVICE}. Otherwise use dump, with the commands dump and load`,
  same_dump: () => 'The method dump with "same_dump: true" needs no stop',
};

const formatPhrase = (phrases: Partial<Phrases<string>>, code: string, downtime: ServiceDowntime): string | undefined =>
  Object.hasOwn(phrases, code) ? phrases[code]?.(downtime) : undefined;

/** Longer lists of services or sites are cut. JSON has all names. */
const NAMES_MAX = 10;
const formatNames = (names: readonly string[]): string => formatShortList([...new Set(names)].sort(), NAMES_MAX);
const describeWait = (hold: Nanos): string => `wait for up to ${Math.round(nanosToMillis(hold) / 1000)} s`;

/** Returns for example "is down during the update: its only task stops first, since …". */
function describeOutage(downtime: ServiceDowntime): string {
  const { action, reason, remedy, members, stopped_tasks: down, is_deferred } = downtime;
  const when = formatPhrase(WHEN_BY_ACTION, action, downtime) ?? 'for a time';
  const cause = formatPhrase(REASONS, reason, downtime);
  return [
    `is down ${when}${is_deferred ? ', once a paused or drained node is active again' : ''}${cause ? `: ${cause}` : ''}`,
    ...(members > 0 ? [`That stops the store, with ${down} of ${formatCount(members, 'member')} down`] : []),
    ...[formatPhrase(REMEDIES, remedy, downtime) ?? []].flat(),
    ...(downtime.is_guessed_store ? [OPT_OUT_ADVICE] : []),
  ].join('. ');
}

/** Services whose outages differ at most in their subjects share a line. */
const describeServices = (downtimes: readonly ServiceDowntime[]): string[] =>
  [...Map.groupBy(downtimes, (downtime) => describeOutage({ ...downtime, subject: '' }))].map(([general, alike]) => {
    const [outage, otherOutage] = new Set(alike.map(describeOutage));
    const services = new Set(alike.map(({ service }) => service));
    return `Downtime: ${services.size > 1 ? 'each of ' : ''}${formatNames([...services])} ${otherOutage ? general : outage}`;
  });

/** A site, with the service whose downtime affects it. */
type SiteEffect = AffectedSite & { needed: string };

/** Returns the end of a site's line. If one of its services lets requests fail, it is no help that another holds them. */
function describeSiteEffects(effects: readonly SiteEffect[], when: string): string {
  const hold = Math.min(...effects.map((effect) => effect.hold));
  const worst = effects.filter((effect) => effect.hold === hold);
  const outcome = hold > 0 ? describeWait(hold) : 'fail';
  return `${outcome}${when && ` ${when}`}, since they need ${formatNames(worst.map(({ needed }) => needed))}`;
}

function describeSites(downtimes: readonly ServiceDowntime[], when: string): string[] {
  /** Without routes, the service's own line says all about its ports. */
  const isObvious = ({ service }: AffectedSite): boolean =>
    downtimes.some(
      (own) => own.service === service && !own.sites.some((site) => site.service === service && site.route !== ''),
    );
  const effects = downtimes.flatMap(({ service: needed, sites }) =>
    sites.filter((site) => !isObvious(site)).map((site) => ({ ...site, needed })),
  );
  const bySite = Map.groupBy(effects, ({ service, route }) => route || `the published ports of ${service}`);
  return [...Map.groupBy(bySite, ([, siteEffects]) => describeSiteEffects(siteEffects, when))].map(
    ([outcome, sites]) => `Downtime: requests to ${formatNames(sites.map(([name]) => name))} ${outcome}`,
  );
}

/**
 * Returns the lines on the services that will be down, and then those on the sites that need them. Backups get lines of
 * their own, since a deploy also announces those that will run later.
 */
export function describeDowntimes(downtimes: readonly ServiceDowntime[]): string[] {
  const byTime = Map.groupBy(downtimes, (downtime) =>
    downtime.action === 'backup' ? WHEN_BY_ACTION.backup(downtime) : '',
  );
  return [...byTime.keys()].sort().flatMap((when) => {
    const together = byTime.get(when) ?? [];
    return [...describeServices(together), ...describeSites(together, when)];
  });
}

/**
 * Returns the `downtimes` field for the JSON output of a plan or a result. The field is omitted if there is no
 * downtime.
 */
export function encodeDowntimes(downtimes: readonly ServiceDowntime[]): { downtimes?: object[] } {
  const entries = downtimes.map((downtime) => {
    const { service, action, kind, reason, subject } = downtime;
    const sites = downtime.sites.map((site) => ({
      service: site.service,
      route: site.route,
      kind: site.hold > 0 ? 'held' : 'outage',
    }));
    return { service, action, kind, reason, subject, message: describeServices([downtime])[0], sites };
  });
  return entries.length > 0 ? { downtimes: entries } : {};
}
