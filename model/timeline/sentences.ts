/**
 * Describes each type of entry in the timeline in one sentence. An entry's `facts` are its details, as strings by key,
 * and `repeats` counts later, equal entries that were folded into it. A "run" is a one-off task of `swarm run`, a
 * "grant" is a user's certificate or sign-in, a "standby" is a PostgreSQL replica, and an "issuer" is a certificate
 * authority. The sentences contain users' text, so callers must escape them for display.
 */
import { parseTime } from '../../lib/clock.js';
import { formatShortList } from '../../lib/short-list.js';
import { formatDuration } from '../../lib/units.js';
import { formatRevisionTitle } from '../revision/stack-history.js';
import type { EntryType, TimelineEntry } from './types.js';

type SentenceFormatter = (entry: TimelineEntry) => string;

/** Returns the sentence without a full stop. It may begin with a name, so it is not capitalized either. */
export function describeEntry(entry: TimelineEntry): string {
  const sentence = Object.hasOwn(SENTENCES, entry.type) ? SENTENCES[entry.type as EntryType] : describeUnknownType;
  return sentence(entry);
}

/** `bad`: something went wrong. `good`: a problem is over, or something has succeeded. */
export type EntryTone = 'bad' | 'good' | 'plain';

export function getEntryTone({ type, facts }: TimelineEntry): EntryTone {
  /**
   * Some entries of a bad type are intentional: a node has left the swarm, or a user has started the rollback (its
   * reason is then 'in_progress').
   */
  const isIntentional =
    Boolean(facts['left']) || (type === 'update.rollback_started' && facts['reason'] === 'in_progress');
  if (BAD_TYPES.has(type) && !isIntentional) return 'bad';
  // A successful automatic rollback does not make the deploy a success.
  return GOOD_TYPES.has(type) && !facts['automatic'] ? 'good' : 'plain';
}

const BAD_TYPES: ReadonlySet<string> = new Set<EntryType>([
  'update.paused',
  'update.rollback_started',
  'update.rollback_paused',
  'deploy.failed',
  'node.down',
  'manager.unreachable',
  'volume.failed',
  'volume.standby_lost',
  'stack_backup.failed',
  'managers_backup.failed',
  'backup_target.failed',
  'cluster.outage',
  'incident.opened',
  'incident.worsened',
  'task.failed',
  'task.killed',
  'task.oom_killed',
  'certificate.failed',
  'issuer.failed',
  'dns_zone.failed',
  'follow.failed',
  'follow.awaits_consent',
  'follow.fetch_failed',
]);
const GOOD_TYPES: ReadonlySet<string> = new Set<EntryType>([
  'deploy.succeeded',
  'node.back',
  'manager.reachable',
  'incident.closed',
  'certificate.issued',
]);

const SENTENCES: Readonly<Record<EntryType, SentenceFormatter>> = {
  'service.created': (e) =>
    `${describeAction(e, 'created')} with image ${getFact(e, 'image').replace(/(:[^/@]+)@.*/, '$1')}`,
  'service.updated': describeServiceUpdate,
  'service.restarted': (e) => describeAction(e, 'restarted'),
  'service.scaled': (e) => `${describeAction(e, 'scaled')} ${formatFromTo(e)}`,
  'service.autoscaled': (e) =>
    `the autoscaler scaled ${getName(e)} ${formatFromTo(e)}, at ${Math.round(Number(getFact(e, 'cpu_percent')))}% CPU`,
  'service.stopped': (e) => describeAction(e, 'stopped'),
  'service.started': (e) => describeAction(e, 'started'),
  'service.removed': (e) => describeAction(e, 'removed'),

  'update.completed': (e) => `the update of ${getName(e)} completed`,
  'update.paused': (e) => `the update of ${getName(e)} was paused${formatHaltReason(e)}`,
  'update.rollback_started': (e) => `the rollback of ${getName(e)} began${formatHaltReason(e)}`,
  'update.rollback_paused': (e) => `the rollback of ${getName(e)} was paused${formatHaltReason(e)}`,
  'update.rollback_completed': (e) => `the rollback of ${getName(e)} completed`,
  'canary.holding': (e) => `the canaries of ${getName(e)} were up, and the update waited`,
  'canary.switched': (e) => `the traffic of ${getName(e)} was switched to the new version`,
  'canary.promoted': (e) => describeAction(e, 'promoted', `the new version of ${getName(e)}`),

  'deploy.started': (e) =>
    getFact(e, 'cause') === 'rolled_back'
      ? `${getFact(e, 'automatic') ? `the managers rolled back ${formatSubject(e)} automatically` : describeAction(e, 'rolled back')}${formatRollbackTarget(e)} (now revision ${e.deploy})`
      : `${describeAction(e, 'deployed')} (${formatRevisionTitle({ number: e.deploy, name: getFact(e, 'name') })}${formatDeployedCommit(e)})`,
  'deploy.succeeded': (e) =>
    getFact(e, 'automatic')
      ? `${formatDeploy(e)} completed: the failed change is not in effect`
      : `${formatDeploy(e)} succeeded`,
  'deploy.failed': (e) => `${formatDeploy(e)} ${getFact(e, 'faulty') ? 'is faulty' : 'failed'}${formatMessage(e)}`,
  'deploy.superseded': (e) => `${formatDeploy(e)} was superseded${formatMessage(e)}`,

  'share.added': (e) => `${describeAction(e, 'shared', getFact(e, 'shares'))} with ${formatSubject(e)}`,
  'share.removed': (e) =>
    `${describeAction(e, 'removed', getFact(e, 'shares'))} from the shares of ${formatSubject(e)}`,

  'follow.started': (e) => `${describeAction(e, 'set up')} to follow ${getFact(e, 'source')}`,
  'follow.updated': (e) =>
    `${describeAction(e, 'updated', `the following of ${formatSubject(e)}`)}: ${getFact(e, 'source')}`,
  'follow.stopped': (e) => describeAction(e, 'ended', `the following of ${formatSubject(e)}`),
  'follow.paused': (e) =>
    getFact(e, 'cause') === 'request'
      ? describeAction(e, 'paused', `the following of ${formatSubject(e)}`)
      : `the following of ${formatSubject(e)} was paused by the ${getFact(e, 'cause')}`,
  'follow.resumed': (e) => describeAction(e, 'resumed', `the following of ${formatSubject(e)}`),
  'follow.failed': (e) => `commit ${getFact(e, 'commit')} was not deployed to ${formatSubject(e)}${formatMessage(e)}`,
  'follow.awaits_consent': (e) =>
    `commit ${getFact(e, 'commit')} of ${formatSubject(e)} needed consent${formatMessage(e)}`,
  'follow.approved': (e) => describeAction(e, 'approved', `commit ${getFact(e, 'commit')} of ${formatSubject(e)}`),
  'follow.fetch_failed': (e) => `the branch of ${formatSubject(e)} could not be fetched${formatMessage(e)}`,

  'task.failed': describeTaskFailure,
  'task.killed': (e) =>
    e.repeats > 0
      ? `${e.repeats + 1} tasks of ${e.service} were killed${formatOnNode(e)}: their host or engine has stopped`
      : `${getName(e)} was killed${formatOnNode(e)}: its host or engine has stopped`,
  'task.oom_killed': describeOomKill,
  'task.last_lines': (e) => `the last lines of ${getName(e)}${formatOnNode(e)}`,
  'task.visited': describeTaskAccess,
  'run.started': describeRunStarted,
  'run.ended': describeRunEnded,
  'image.sent': describeImageSent,
  'job.started': (e) => `${describeAction(e, 'started', `job ${getName(e)}`)}${formatTimes(e)}`,
  'job.completed': (e) =>
    e.repeats > 0
      ? `${e.repeats + 1} tasks of job ${e.service} completed`
      : `${getName(e)} completed${formatOnNode(e)}`,

  'node.joined': (e) => `${formatSubject(e)} joined as a ${getFact(e, 'role')}`,
  'node.down': (e) =>
    getFact(e, 'left') ? `${formatSubject(e)} left the swarm` : `${formatSubject(e)} went down${formatMessage(e)}`,
  'node.back': (e) => `${formatSubject(e)} came back${formatAfter(getFact(e, 'down_since'), e.time)}`,
  'node.availability': (e) => describeAction(e, AVAILABILITY_VERBS[getFact(e, 'to')] ?? 'changed'),
  'node.role': (e) =>
    `${describeAction(e, getFact(e, 'to') === 'manager' ? 'promoted' : 'demoted')} to a ${getFact(e, 'to')}`,
  'node.updated': (e) => describeAction(e, 'updated'),
  'node.removed': (e) => describeAction(e, 'removed'),
  'manager.unreachable': (e) => `manager ${getName(e)} stopped answering the leader${formatMessage(e)}`,
  'manager.reachable': (e) => `manager ${getName(e)} answered again`,
  'leader.elected': (e) => `manager ${getName(e)} became the leader`,

  'variables.updated': (e) => describeAction(e, 'changed', `the environment of stack ${getName(e)}`),
  'variables.read': (e) => `${describeAction(e, 'fetched', getFact(e, 'names'))} for a build of stack ${getName(e)}`,
  'secret.created': (e) => describeAction(e, 'created'),
  'secret.updated': (e) => describeAction(e, 'updated'),
  'secret.removed': (e) => describeAction(e, 'removed'),
  'config.created': (e) => describeAction(e, 'created'),
  'config.updated': (e) => describeAction(e, 'updated'),
  'config.removed': (e) => describeAction(e, 'removed'),
  'network.created': (e) => describeAction(e, 'created'),
  'network.removed': (e) => describeAction(e, 'removed'),

  'volume.started': (e) => describeAction(e, 'started', formatOperation(e)),
  'volume.succeeded': (e) => `${formatOperation(e)} succeeded${formatMessage(e)}`,
  'volume.failed': (e) => `${formatOperation(e)} failed${formatMessage(e)}`,
  'volume.cancelled': (e) => describeAction(e, 'cancelled', formatOperation(e)),
  'volume.relocated': (e) => `the true copy of ${formatSubject(e)} changed ${formatFromTo(e)}`,
  'volume.standby_in_sync': (e) => `the standby of ${formatSubject(e)} on ${getFact(e, 'standby')} is in sync`,
  'volume.standby_lost': (e) => `${formatSubject(e)} lost its standby on ${getFact(e, 'standby')}`,
  'stack_backup.started': (e) => describeAction(e, 'started', formatOperation(e)),
  'stack_backup.succeeded': (e) => `${formatOperation(e)} succeeded${formatMessage(e)}`,
  'stack_backup.failed': (e) => `${formatOperation(e)} failed${formatMessage(e)}`,
  'stack_backup.cancelled': (e) => describeAction(e, 'cancelled', formatOperation(e)),
  'backup_target.created': (e) => describeAction(e, 'added'),
  'backup_target.updated': (e) => describeAction(e, 'updated'),
  'backup_target.removed': (e) => describeAction(e, 'removed'),
  'backup_target.failed': (e) =>
    `a request to ${formatSubject(e)} failed${formatOnNode(e)}: ${getFact(e, 'raw_error') || getFact(e, 'code')}`,
  'managers_backup.succeeded': (e) => `the managers' state was backed up to ${getName(e)}`,
  'managers_backup.failed': (e) => `the backup of the managers' state to ${getName(e)} failed${formatMessage(e)}`,

  'logs.purged': (e) => describeAction(e, 'purged', `the log of ${e.service}`),
  'maintenance.started': (e) => describeAction(e, 'started', `the maintenance of ${getFact(e, 'host')}`),
  'maintenance.ended': (e) => describeAction(e, 'ended', `the maintenance of ${getFact(e, 'host')}`),
  'cluster.created': (e) => describeAction(e, 'created', 'the swarm'),
  'cluster.updated': (e) => describeAction(e, 'updated', 'the swarm'),
  'cluster.rotated': (e) => describeAction(e, 'replaced', ROTATED_OBJECTS[getFact(e, 'what')] ?? getFact(e, 'what')),
  'cluster.recovered': () => 'the swarm was recovered, from a backup or with --force-new-cluster',
  'cluster.outage': (e) =>
    `the swarm was down for ${formatTimeBetween(getFact(e, 'from'), getFact(e, 'to'))}: it had no leader`,

  'incident.opened': (e) => `an incident began: ${getFact(e, 'title')}`,
  'incident.worsened': (e) => `an incident became critical: ${getFact(e, 'title')}`,
  'incident.closed': (e) =>
    `an incident ended${formatAfter(getFact(e, 'since'), getFact(e, 'until') || e.time)}: ${getFact(e, 'title')}`,
  'silence.created': (e) =>
    `${describeAction(e, 'added', `a silence of ${formatSilenceScope(e)}`)}, until ${getFact(e, 'until')}${getFact(e, 'comment') && `: ${getFact(e, 'comment')}`}`,
  'silence.removed': (e) =>
    e.author
      ? describeAction(e, 'ended', `the silence of ${formatSilenceScope(e)}`)
      : `the silence of ${formatSilenceScope(e)} ended`,
  'alert_channel.created': (e) => describeAction(e, 'added'),
  'alert_channel.updated': (e) => describeAction(e, 'updated'),
  'alert_channel.removed': (e) => describeAction(e, 'removed'),
  'alert.sent': (e) => `a message was sent to ${getName(e)}: ${getFact(e, 'title')}`,

  'grant.created': describeGrantCreated,
  'grant.used': (e) => `${getName(e)} signed in to the web UI, with ${formatRole(e)}`,
  'grant.removed': describeGrantRemoved,

  'certificate.issued': (e) => `${getName(e)} got a certificate ${formatIssuer(e)}`,
  'certificate.renewed': (e) => `${getName(e)} got a new certificate ${formatIssuer(e)}`,
  'certificate.failed': (e) => `the order of a certificate for ${getName(e)} failed${formatMessage(e)}`,
  'dns_zone.created': (e) => describeAction(e, 'added', `DNS zone ${getName(e)}`),
  'dns_zone.updated': (e) => describeAction(e, 'updated', `DNS zone ${getName(e)}`),
  'dns_zone.removed': (e) => describeAction(e, 'removed', `DNS zone ${getName(e)}`),
  'dns_zone.taken': (e) => describeAction(e, 'took over', `the name ${getFact(e, 'name')}`),
  'dns_zone.published': (e) =>
    `the names in ${getName(e)} ${[
      getFact(e, 'added') && `get the address ${getFact(e, 'added')}`,
      getFact(e, 'removed') && `lose the address ${getFact(e, 'removed')}`,
    ]
      .filter(Boolean)
      .join(', and ')}`,
  'dns_zone.failed': (e) => `the records of ${getName(e)} cannot be updated${formatMessage(e)}`,
  'issuer.failed': (e) => `no certificate could be ordered from ${getName(e)}${formatMessage(e)}`,

  touched: (e) => describeAction(e, 'written'),
  gap: describeGap,
};

export const ENTRY_TYPES = Object.keys(SENTENCES) as readonly EntryType[];

const AVAILABILITY_VERBS: Readonly<Record<string, string>> = { active: 'activated', pause: 'paused', drain: 'drained' };
const ROTATED_OBJECTS: Readonly<Record<string, string>> = {
  worker_token: 'the join token for workers',
  manager_token: 'the join token for managers',
  unlock_key: 'the unlock key',
  root: 'the root certificate',
};

const getFact = ({ facts }: TimelineEntry, key: string): string => facts[key] ?? '';
const getName = ({ subject }: TimelineEntry): string => subject?.name || (subject?.id ?? '');
/** Returns "backup target offsite". */
const formatSubject = (e: TimelineEntry): string =>
  `${e.subject?.kind.replaceAll('_', ' ') ?? ''} ${getName(e)}`.trim();

/** Returns "ana removed service web", or "service web was removed" if no user is known. */
const describeAction = (e: TimelineEntry, verb: string, object = formatSubject(e)): string =>
  e.author ? `${e.author} ${verb} ${object}` : `${object} was ${verb}`;

const formatMessage = (e: TimelineEntry): string => (getFact(e, 'message') ? `: ${getFact(e, 'message')}` : '');
/** For a failed task, the stored message would only repeat the sentence. */
const formatHaltReason = (e: TimelineEntry): string =>
  getFact(e, 'reason') === 'task_failed' ? ': a task has failed' : formatMessage(e);
const formatFromTo = (e: TimelineEntry): string => `from ${getFact(e, 'from')} to ${getFact(e, 'to')}`;
const formatOnNode = ({ node }: TimelineEntry): string => (node ? ` on ${node}` : '');
const formatTimes = ({ repeats }: TimelineEntry): string => (repeats > 0 ? ` ${repeats + 1} times` : '');
const formatIssuer = (e: TimelineEntry): string =>
  `from ${getFact(e, 'issuer')}, valid until ${getFact(e, 'until').slice(0, 10)}`;
const formatRollbackTarget = (e: TimelineEntry): string =>
  getFact(e, 'restores') ? ` to revision ${getFact(e, 'restores')}` : '';

/** Returns "4m12s", or "" if either time is unknown. */
function formatTimeBetween(from: string, to: string): string {
  const seconds = Math.round((parseTime(to) - parseTime(from)) / 1000);
  return seconds > 0 ? formatDuration(seconds * 1e9) : '';
}
const formatAfter = (from: string, to: string): string =>
  formatTimeBetween(from, to) && ` after ${formatTimeBetween(from, to)}`;

function formatDeploy(e: TimelineEntry): string {
  if (getFact(e, 'cause') !== 'rolled_back') return `the deploy of ${getName(e)}`;
  return `the ${getFact(e, 'automatic') && 'automatic '}rollback of stack ${getName(e)}`;
}

function describeServiceUpdate(e: TimelineEntry): string {
  const cause = getFact(e, 'cause');
  if (cause === 'rolled_back') return `${describeAction(e, 'rolled back')}${formatRollbackTarget(e)}`;
  const sentence =
    cause === 'auto_updated' ? `${formatSubject(e)} got a newer image automatically` : describeAction(e, 'updated');
  return e.revision > 0 ? `${sentence} (revision ${e.revision})` : sentence;
}

function describeOomKill(e: TimelineEntry): string {
  const kills = Number(getFact(e, 'kills')) * (e.repeats + 1);
  const processes = kills === 1 ? 'a process' : `${kills} processes`;
  return `the kernel killed ${processes} of ${e.repeats > 0 ? e.service : getName(e)}${formatOnNode(e)}: out of memory`;
}

function describeTaskFailure(e: TimelineEntry): string {
  const verb = getFact(e, 'state') === 'rejected' ? 'was rejected' : 'failed';
  const cause = getFact(e, 'error').replace(/^task: /, '');
  return `${e.repeats > 0 ? e.service : getName(e)} ${verb}${formatTimes(e)}${formatOnNode(e)}${cause && `: ${cause}`}`;
}

const formatRole = (e: TimelineEntry): string =>
  `the role ${getFact(e, 'role')}${getFact(e, 'stacks') && ` for ${getFact(e, 'stacks')}`}`;

function describeGrantCreated(e: TimelineEntry): string {
  return getFact(e, 'credential') === 'certificate'
    ? `${describeAction(e, 'issued', `a certificate for ${getName(e)}`)}, with ${formatRole(e)}`
    : `${describeAction(e, 'invited', getName(e))} to the web UI, with ${formatRole(e)}`;
}

function describeGrantRemoved(e: TimelineEntry): string {
  if (getFact(e, 'credential') === 'certificate')
    return e.author
      ? describeAction(e, 'revoked', `a certificate of ${getName(e)}`)
      : `a certificate of ${getName(e)} has ended`;
  const what = getFact(e, 'credential') === 'link' ? `the unused link for ${getName(e)}` : `a sign-in of ${getName(e)}`;
  return e.author ? describeAction(e, 'ended', what) : `${what} expired`;
}

/** Keyed by what a user has done in a task's container. */
const ACCESS_VERBS: Readonly<Record<string, string>> = {
  exec: 'ran a command in',
  terminal: 'opened a terminal in',
  attach: 'attached to',
  'copy-from': 'copied files from',
  'copy-to': 'copied files to',
  kill: 'sent a signal to',
  'port-forward': 'connected to a port of',
};

function describeImageSent(e: TimelineEntry): string {
  const [image, others] = [e.subject?.name, getFact(e, 'others')];
  const what = image ? `the image${others && 's'} ${image}${others && `, ${others}`}` : 'an archive of images';
  return `${e.author || 'the managers'} sent ${what} to ${e.node}`;
}

function describeTaskAccess(e: TimelineEntry): string {
  const command = getFact(e, 'command');
  const verb = ACCESS_VERBS[getFact(e, 'action')] ?? 'worked in';
  return `${e.author || 'somebody'} ${verb} ${getName(e)}${formatOnNode(e)}${formatTimes(e)}${command && `: ${command}`}`;
}

function describeRunStarted(e: TimelineEntry): string {
  const command = getFact(e, 'command');
  return `${e.author || 'somebody'} started ${getName(e)}${formatOnNode(e)}${command && `: ${command}`}`;
}

function describeRunEnded(e: TimelineEntry): string {
  const reason = getFact(e, 'reason');
  const how = reason ? `was stopped: ${reason}` : `ended with exit code ${getFact(e, 'exit_code') || 0}`;
  return `${getName(e)}${formatOnNode(e)} ${how}`;
}

function formatOperation(e: TimelineEntry): string {
  const kind = getFact(e, 'operation');
  const subject = e.subject?.kind === 'stack_backup' ? `stack ${getName(e)}` : formatSubject(e);
  const what = `the ${kind === 'test' ? 'test restore' : kind} of ${subject}`;
  return ['move', 'switchover', 'failover'].includes(kind) && getFact(e, 'to')
    ? `${what} to ${getFact(e, 'to')}`
    : what;
}

/**
 * A gap stands for entries that this manager lacks. Its fact `only` names the class of entries that it affects, and
 * `beginning` is set if it lies before all known entries.
 */
function describeGap(e: TimelineEntry): string {
  const what = { activity: 'failures and runs of jobs', changes: 'changes' }[getFact(e, 'only')] ?? 'entries';
  return getFact(e, 'beginning')
    ? `no earlier ${what} are known`
    : `${what} may be missing here: no manager has supplied them`;
}

/** For a type that only a newer version knows. */
function describeUnknownType(e: TimelineEntry): string {
  const facts = Object.entries(e.facts).map(([key, value]) => `${key}=${value}`);
  const parts = [e.type, getName(e), e.author && `by ${e.author}`, facts.length > 0 && `(${formatShortList(facts)})`];
  return parts.filter(Boolean).join(' ');
}

const formatSilenceScope = ({ subject }: TimelineEntry): string =>
  subject?.name ? `the alerts about ${subject.name}` : 'all alerts';

/** The default name of a release already has the commit's id and subject. For a followed branch, the entry names its author. */
function formatDeployedCommit(entry: TimelineEntry): string {
  const [id, author] = [getFact(entry, 'commit'), getFact(entry, 'commit_author')];
  if (id === '') return '';
  const commit = getFact(entry, 'name').startsWith(id) ? '' : `, commit ${id} "${getFact(entry, 'commit_subject')}"`;
  return `${commit}${entry.author.includes(author) ? '' : ` by ${author}`}`;
}
