/**
 * Describes each type of timeline entry in one sentence. An entry's `facts` are its details, as strings by key (see
 * types.ts). The sentences contain users' text, so callers must escape them for display.
 */
import { parseTime } from '../../lib/clock.js';
import { someOf } from '../../lib/some-of.js';
import { formatDuration } from '../../lib/units.js';
import { titleOf } from '../revision/stack-history.js';
import type { EntryType, TimelineEntry } from './types.js';

type Sentence = (entry: TimelineEntry) => string;

/** Returns the sentence without a full stop. It may begin with a name, so it is not capitalized either. */
export function sentenceOf(entry: TimelineEntry): string {
  const sentence = Object.hasOwn(SENTENCES, entry.type) ? SENTENCES[entry.type as EntryType] : unknown;
  return sentence(entry);
}

/** `bad`: something went wrong. `good`: a problem is over, or something has succeeded. */
export type Tone = 'bad' | 'good' | 'plain';

export function toneOf({ type, facts }: TimelineEntry): Tone {
  const isWanted = Boolean(facts['left']) || (type === 'update.rollback_started' && facts['reason'] === 'in_progress');
  if (BAD.has(type) && !isWanted) return 'bad';
  // A successful automatic rollback does not make the deploy a success.
  return GOOD.has(type) && !facts['automatic'] ? 'good' : 'plain';
}

const BAD: ReadonlySet<string> = new Set<EntryType>([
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
  'cluster.outage',
  'incident.opened',
  'incident.worsened',
  'task.failed',
  'task.killed',
  'task.oom_killed',
  'certificate.failed',
  'issuer.failed',
  'dns_zone.failed',
]);
const GOOD: ReadonlySet<string> = new Set<EntryType>([
  'deploy.succeeded',
  'node.back',
  'manager.reachable',
  'incident.closed',
  'certificate.issued',
]);

const SENTENCES: Readonly<Record<EntryType, Sentence>> = {
  'service.created': (e) => `${did(e, 'created')} with image ${fact(e, 'image').replace(/(:[^/@]+)@.*/, '$1')}`,
  'service.updated': updated,
  'service.restarted': (e) => did(e, 'restarted'),
  'service.scaled': (e) => `${did(e, 'scaled')} ${fromTo(e)}`,
  'service.autoscaled': (e) =>
    `the autoscaler scaled ${name(e)} ${fromTo(e)}, at ${Math.round(Number(fact(e, 'cpu_percent')))}% CPU`,
  'service.stopped': (e) => did(e, 'stopped'),
  'service.started': (e) => did(e, 'started'),
  'service.removed': (e) => did(e, 'removed'),

  'update.completed': (e) => `the update of ${name(e)} completed`,
  'update.paused': (e) => `the update of ${name(e)} was paused${whyHalted(e)}`,
  'update.rollback_started': (e) => `the rollback of ${name(e)} began${whyHalted(e)}`,
  'update.rollback_paused': (e) => `the rollback of ${name(e)} was paused${whyHalted(e)}`,
  'update.rollback_completed': (e) => `the rollback of ${name(e)} completed`,
  'canary.holding': (e) => `the canaries of ${name(e)} were up, and the update waited`,
  'canary.switched': (e) => `the traffic of ${name(e)} was switched to the new version`,
  'canary.promoted': (e) => did(e, 'promoted', `the new version of ${name(e)}`),

  'deploy.started': (e) =>
    fact(e, 'cause') === 'rolled_back'
      ? `${fact(e, 'automatic') ? `the managers rolled back ${thing(e)} automatically` : did(e, 'rolled back')}${restored(e)} (now revision ${e.deploy})`
      : `${did(e, 'deployed')} (${titleOf({ number: e.deploy, name: fact(e, 'name') })})`,
  'deploy.succeeded': (e) =>
    fact(e, 'automatic') ? `${deploy(e)} completed: the failed change is not in effect` : `${deploy(e)} succeeded`,
  'deploy.failed': (e) => `${deploy(e)} ${fact(e, 'faulty') ? 'is faulty' : 'failed'}${why(e)}`,
  'deploy.superseded': (e) => `${deploy(e)} was superseded${why(e)}`,

  'task.failed': failed,
  'task.killed': (e) =>
    e.repeats > 0
      ? `${e.repeats + 1} tasks of ${e.service} were killed${onNode(e)}: their host or engine has stopped`
      : `${name(e)} was killed${onNode(e)}: its host or engine has stopped`,
  'task.oom_killed': oomKilled,
  'task.last_lines': (e) => `the last lines of ${name(e)}${onNode(e)}`,
  'task.visited': visited,
  'run.started': runStarted,
  'run.ended': runEnded,
  'image.sent': imageSent,
  'job.started': (e) => `${did(e, 'started', `job ${name(e)}`)}${times(e)}`,
  'job.completed': (e) =>
    e.repeats > 0 ? `${e.repeats + 1} tasks of job ${e.service} completed` : `${name(e)} completed${onNode(e)}`,

  'node.joined': (e) => `${thing(e)} joined as a ${fact(e, 'role')}`,
  'node.down': (e) => (fact(e, 'left') ? `${thing(e)} left the swarm` : `${thing(e)} went down${why(e)}`),
  'node.back': (e) => `${thing(e)} came back${after(fact(e, 'down_since'), e.time)}`,
  'node.availability': (e) => did(e, AVAILABILITIES[fact(e, 'to')] ?? 'changed'),
  'node.role': (e) => `${did(e, fact(e, 'to') === 'manager' ? 'promoted' : 'demoted')} to a ${fact(e, 'to')}`,
  'node.updated': (e) => did(e, 'updated'),
  'node.removed': (e) => did(e, 'removed'),
  'manager.unreachable': (e) => `manager ${name(e)} stopped answering the leader${why(e)}`,
  'manager.reachable': (e) => `manager ${name(e)} answered again`,
  'leader.elected': (e) => `manager ${name(e)} became the leader`,

  'variables.updated': (e) => did(e, 'changed', `the environment of stack ${name(e)}`),
  'secret.created': (e) => did(e, 'created'),
  'secret.updated': (e) => did(e, 'updated'),
  'secret.removed': (e) => did(e, 'removed'),
  'config.created': (e) => did(e, 'created'),
  'config.updated': (e) => did(e, 'updated'),
  'config.removed': (e) => did(e, 'removed'),
  'network.created': (e) => did(e, 'created'),
  'network.removed': (e) => did(e, 'removed'),

  'volume.started': (e) => did(e, 'started', operation(e)),
  'volume.succeeded': (e) => `${operation(e)} succeeded${why(e)}`,
  'volume.failed': (e) => `${operation(e)} failed${why(e)}`,
  'volume.cancelled': (e) => did(e, 'cancelled', operation(e)),
  'volume.relocated': (e) => `the true copy of ${thing(e)} changed ${fromTo(e)}`,
  'volume.standby_in_sync': (e) => `the standby of ${thing(e)} on ${fact(e, 'standby')} is in sync`,
  'volume.standby_lost': (e) => `${thing(e)} lost its standby on ${fact(e, 'standby')}`,
  'stack_backup.started': (e) => did(e, 'started', operation(e)),
  'stack_backup.succeeded': (e) => `${operation(e)} succeeded${why(e)}`,
  'stack_backup.failed': (e) => `${operation(e)} failed${why(e)}`,
  'stack_backup.cancelled': (e) => did(e, 'cancelled', operation(e)),
  'backup_target.created': (e) => did(e, 'added'),
  'backup_target.updated': (e) => did(e, 'updated'),
  'backup_target.removed': (e) => did(e, 'removed'),
  'managers_backup.succeeded': (e) => `the managers' state was backed up to ${name(e)}`,
  'managers_backup.failed': (e) => `the backup of the managers' state to ${name(e)} failed${why(e)}`,

  'logs.purged': (e) => did(e, 'purged', `the log of ${e.service}`),
  'maintenance.started': (e) => did(e, 'started', `the maintenance of ${fact(e, 'host')}`),
  'maintenance.ended': (e) => did(e, 'ended', `the maintenance of ${fact(e, 'host')}`),
  'cluster.created': (e) => did(e, 'created', 'the swarm'),
  'cluster.updated': (e) => did(e, 'updated', 'the swarm'),
  'cluster.rotated': (e) => did(e, 'replaced', ROTATED[fact(e, 'what')] ?? fact(e, 'what')),
  'cluster.recovered': () => 'the swarm was recovered, from a backup or with --force-new-cluster',
  'cluster.outage': (e) => `the swarm was down for ${between(fact(e, 'from'), fact(e, 'to'))}: it had no leader`,

  'incident.opened': (e) => `an incident began: ${fact(e, 'title')}`,
  'incident.worsened': (e) => `an incident became critical: ${fact(e, 'title')}`,
  'incident.closed': (e) =>
    `an incident ended${after(fact(e, 'since'), fact(e, 'until') || e.time)}: ${fact(e, 'title')}`,
  'silence.created': (e) =>
    `${did(e, 'added', `a silence of ${alertsOf(e)}`)}, until ${fact(e, 'until')}${fact(e, 'comment') && `: ${fact(e, 'comment')}`}`,
  'silence.removed': (e) =>
    e.author ? did(e, 'ended', `the silence of ${alertsOf(e)}`) : `the silence of ${alertsOf(e)} ended`,
  'alert_channel.created': (e) => did(e, 'added'),
  'alert_channel.updated': (e) => did(e, 'updated'),
  'alert_channel.removed': (e) => did(e, 'removed'),
  'alert.sent': (e) => `a message was sent to ${name(e)}: ${fact(e, 'title')}`,

  'grant.created': grantCreated,
  'grant.used': (e) => `${name(e)} signed in to the web UI, with ${roleOf(e)}`,
  'grant.removed': grantRemoved,

  'certificate.issued': (e) => `${name(e)} got a certificate ${signed(e)}`,
  'certificate.renewed': (e) => `${name(e)} got a new certificate ${signed(e)}`,
  'certificate.failed': (e) => `the order of a certificate for ${name(e)} failed${why(e)}`,
  'dns_zone.created': (e) => did(e, 'added', `DNS zone ${name(e)}`),
  'dns_zone.updated': (e) => did(e, 'updated', `DNS zone ${name(e)}`),
  'dns_zone.removed': (e) => did(e, 'removed', `DNS zone ${name(e)}`),
  'dns_zone.taken': (e) => did(e, 'took over', `the name ${fact(e, 'name')}`),
  'dns_zone.published': (e) =>
    `the names in ${name(e)} ${[
      fact(e, 'added') && `get the address ${fact(e, 'added')}`,
      fact(e, 'removed') && `lose the address ${fact(e, 'removed')}`,
    ]
      .filter(Boolean)
      .join(', and ')}`,
  'dns_zone.failed': (e) => `the records of ${name(e)} cannot be updated${why(e)}`,
  'issuer.failed': (e) => `no certificate could be ordered from ${name(e)}${why(e)}`,

  touched: (e) => did(e, 'written'),
  gap,
};

export const ENTRY_TYPES = Object.keys(SENTENCES) as readonly EntryType[];

const AVAILABILITIES: Readonly<Record<string, string>> = { active: 'activated', pause: 'paused', drain: 'drained' };
const ROTATED: Readonly<Record<string, string>> = {
  worker_token: 'the join token for workers',
  manager_token: 'the join token for managers',
  unlock_key: 'the unlock key',
  root: 'the root certificate',
};

const fact = ({ facts }: TimelineEntry, key: string): string => facts[key] ?? '';
const name = ({ subject }: TimelineEntry): string => subject?.name || (subject?.id ?? '');
/** Returns "backup target offsite". */
const thing = (e: TimelineEntry): string => `${e.subject?.kind.replaceAll('_', ' ') ?? ''} ${name(e)}`.trim();

/** Returns "ana removed service web", or "service web was removed" if no user is known. */
const did = (e: TimelineEntry, verb: string, object = thing(e)): string =>
  e.author ? `${e.author} ${verb} ${object}` : `${object} was ${verb}`;

const why = (e: TimelineEntry): string => (fact(e, 'message') ? `: ${fact(e, 'message')}` : '');
/** For a failed task, the stored message would only repeat the sentence. */
const whyHalted = (e: TimelineEntry): string => (fact(e, 'reason') === 'task_failed' ? ': a task has failed' : why(e));
const fromTo = (e: TimelineEntry): string => `from ${fact(e, 'from')} to ${fact(e, 'to')}`;
const onNode = ({ node }: TimelineEntry): string => (node ? ` on ${node}` : '');
const times = ({ repeats }: TimelineEntry): string => (repeats > 0 ? ` ${repeats + 1} times` : '');
const signed = (e: TimelineEntry): string => `from ${fact(e, 'issuer')}, valid until ${fact(e, 'until').slice(0, 10)}`;
const restored = (e: TimelineEntry): string => (fact(e, 'restores') ? ` to revision ${fact(e, 'restores')}` : '');

/** Returns "4m12s", or "" if either time is unknown. */
function between(from: string, to: string): string {
  const seconds = Math.round((parseTime(to) - parseTime(from)) / 1000);
  return seconds > 0 ? formatDuration(seconds * 1e9) : '';
}
const after = (from: string, to: string): string => between(from, to) && ` after ${between(from, to)}`;

function deploy(e: TimelineEntry): string {
  if (fact(e, 'cause') !== 'rolled_back') return `the deploy of ${name(e)}`;
  return `the ${fact(e, 'automatic') && 'automatic '}rollback of stack ${name(e)}`;
}

function updated(e: TimelineEntry): string {
  const cause = fact(e, 'cause');
  if (cause === 'rolled_back') return `${did(e, 'rolled back')}${restored(e)}`;
  const sentence = cause === 'auto_updated' ? `${thing(e)} got a newer image automatically` : did(e, 'updated');
  return e.revision > 0 ? `${sentence} (revision ${e.revision})` : sentence;
}

function oomKilled(e: TimelineEntry): string {
  const kills = Number(fact(e, 'kills')) * (e.repeats + 1);
  const processes = kills === 1 ? 'a process' : `${kills} processes`;
  return `the kernel killed ${processes} of ${e.repeats > 0 ? e.service : name(e)}${onNode(e)}: out of memory`;
}

function failed(e: TimelineEntry): string {
  const verb = fact(e, 'state') === 'rejected' ? 'was rejected' : 'failed';
  const cause = fact(e, 'error').replace(/^task: /, '');
  return `${e.repeats > 0 ? e.service : name(e)} ${verb}${times(e)}${onNode(e)}${cause && `: ${cause}`}`;
}

const roleOf = (e: TimelineEntry): string =>
  `the role ${fact(e, 'role')}${fact(e, 'stacks') && ` for ${fact(e, 'stacks')}`}`;

function grantCreated(e: TimelineEntry): string {
  return fact(e, 'credential') === 'certificate'
    ? `${did(e, 'issued', `a certificate for ${name(e)}`)}, with ${roleOf(e)}`
    : `${did(e, 'invited', name(e))} to the web UI, with ${roleOf(e)}`;
}

function grantRemoved(e: TimelineEntry): string {
  if (fact(e, 'credential') === 'certificate')
    return e.author ? did(e, 'revoked', `a certificate of ${name(e)}`) : `a certificate of ${name(e)} has ended`;
  const what = fact(e, 'credential') === 'link' ? `the unused link for ${name(e)}` : `a sign-in of ${name(e)}`;
  return e.author ? did(e, 'ended', what) : `${what} expired`;
}

/** Keyed by the actions in engine/audited-calls.ts. */
const VISITS: Readonly<Record<string, string>> = {
  exec: 'ran a command in',
  terminal: 'opened a terminal in',
  attach: 'attached to',
  'copy-from': 'copied files from',
  'copy-to': 'copied files to',
  kill: 'sent a signal to',
  'port-forward': 'connected to a port of',
};

function imageSent(e: TimelineEntry): string {
  const [image, others] = [e.subject?.name, fact(e, 'others')];
  const what = image ? `the image${others && 's'} ${image}${others && `, ${others}`}` : 'an archive of images';
  return `${e.author || 'the managers'} sent ${what} to ${e.node}`;
}

function visited(e: TimelineEntry): string {
  const command = fact(e, 'command');
  const verb = VISITS[fact(e, 'action')] ?? 'worked in';
  return `${e.author || 'somebody'} ${verb} ${name(e)}${onNode(e)}${times(e)}${command && `: ${command}`}`;
}

function runStarted(e: TimelineEntry): string {
  const command = fact(e, 'command');
  return `${e.author || 'somebody'} started ${name(e)}${onNode(e)}${command && `: ${command}`}`;
}

function runEnded(e: TimelineEntry): string {
  const reason = fact(e, 'reason');
  const how = reason ? `was stopped: ${reason}` : `ended with exit code ${fact(e, 'exit_code') || 0}`;
  return `${name(e)}${onNode(e)} ${how}`;
}

function operation(e: TimelineEntry): string {
  const kind = fact(e, 'operation');
  const of = e.subject?.kind === 'stack_backup' ? `stack ${name(e)}` : thing(e);
  const what = `the ${kind === 'test' ? 'test restore' : kind} of ${of}`;
  return ['move', 'switchover', 'failover'].includes(kind) && fact(e, 'to') ? `${what} to ${fact(e, 'to')}` : what;
}

function gap(e: TimelineEntry): string {
  const what = { activity: 'failures and runs of jobs', changes: 'changes' }[fact(e, 'only')] ?? 'entries';
  return fact(e, 'beginning')
    ? `no earlier ${what} are known`
    : `${what} may be missing here: no manager has supplied them`;
}

/** For a type that only a newer version knows. */
function unknown(e: TimelineEntry): string {
  const facts = Object.entries(e.facts).map(([key, value]) => `${key}=${value}`);
  const words = [e.type, name(e), e.author && `by ${e.author}`, facts.length > 0 && `(${someOf(facts)})`];
  return words.filter(Boolean).join(' ');
}

const alertsOf = ({ subject }: TimelineEntry): string =>
  subject?.name ? `the alerts about ${subject.name}` : 'all alerts';
