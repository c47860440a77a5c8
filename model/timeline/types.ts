/**
 * The types of the timeline's entries, each with the keys of its `facts`. They are stored, and read by other versions:
 * add new ones, and never rename one.
 */
import type { TimelineEntry as EntryMessage, TimelineEntryInput } from '../../proto/gen/swarm/v1/TimelineEntry.js';

/**
 * Rare, and kept long. An entry whose type ends in `created` or `updated` may have `differences`, and the fact
 * more_differences if they are too many.
 */
type Change =
  | 'service.created' // image
  | 'service.updated' // cause: that of its revision, such as auto_updated or rolled_back; restores: a revision's number
  | 'service.restarted' // an update that only forces new tasks
  | 'service.scaled' // from, to
  | 'service.stopped'
  | 'service.started'
  | 'service.removed'
  | 'logs.purged' // the subject is the service, which may have been removed
  | 'maintenance.started' // the subject is the swarm. host
  | 'maintenance.ended' // host
  | 'update.completed' // the subject of an update and of canaries is the service
  | 'update.paused' // message, reason
  | 'update.rollback_started' // message, reason
  | 'update.rollback_paused' // message, reason
  | 'update.rollback_completed'
  | 'canary.holding'
  | 'canary.switched'
  | 'canary.promoted'
  | 'deploy.started' // the subject is the stack. cause: deployed or rolled_back; restores; services: those it changes.
  // The start and the end of a rollback have the cause, and automatic: "true" if no user has asked for it
  | 'deploy.succeeded' // message: which services were not tried
  | 'deploy.failed' // message
  | 'deploy.superseded' // message
  | 'node.joined' // role
  | 'node.down' // message, reason; left: "true" after `swarm leave`
  | 'node.back' // down_since
  | 'node.availability' // from, to
  | 'node.role' // from, to
  | 'node.updated' // its name, labels, or the version of swarmd or of the engine
  | 'node.removed'
  | 'manager.unreachable' // the subject is the node. message: what it says about its disk
  | 'manager.reachable'
  | 'leader.elected' // a note; the subject is the node
  | 'variables.updated'
  | 'secret.created'
  | 'secret.updated'
  | 'secret.removed'
  | 'config.created'
  | 'config.updated'
  | 'config.removed'
  | 'network.created'
  | 'network.removed'
  | 'volume.started' // operation: an `OperationName`; automatic: "true"; to: the name of a node
  | 'volume.succeeded' // the same, and message
  | 'volume.failed'
  | 'volume.cancelled'
  | 'volume.relocated' // another copy has become the true one. from, to: names of nodes
  | 'volume.standby_in_sync' // standby: the name of its node
  | 'volume.standby_lost'
  | 'stack_backup.started' // operation: backup, restore or test; automatic: "true"
  | 'stack_backup.succeeded' // the same, and message
  | 'stack_backup.failed'
  | 'stack_backup.cancelled'
  | 'backup_target.created'
  | 'backup_target.updated'
  | 'backup_target.removed'
  | 'managers_backup.succeeded' // the subject is the target
  | 'managers_backup.failed' // message
  | 'cluster.created'
  | 'cluster.updated'
  | 'cluster.rotated' // what: worker_token, manager_token, unlock_key or root
  | 'cluster.recovered' // from a backup, or with --force-new-cluster
  | 'cluster.outage' // it had no leader. from, to: times
  | 'incident.opened' // rule, severity, title, since, and the text of its message
  | 'incident.worsened' // it has become critical. The same
  | 'incident.closed' // the same, with until in place of text
  | 'silence.created' // until, comment; what it silences is the entry's stack, service or node, or else the cluster
  | 'silence.removed'
  | 'alert_channel.created'
  | 'alert_channel.updated'
  | 'alert_channel.removed'
  | 'dns_zone.created'
  | 'dns_zone.updated'
  | 'dns_zone.removed'
  | 'dns_zone.taken' // a user has let the leader replace the records of others. name
  | 'grant.created' // role, stacks, credential
  | 'grant.used' // role, stacks
  | 'grant.removed' // credential: link, sign_in or certificate
  | 'run.started' // of `swarm run`. command
  | 'run.ended' // exit_code; reason: why it was stopped
  | 'alert.sent' // a note
  | 'image.sent' // a note, about the entry's node. others: more names in the same archive
  | 'task.visited'; // a note. action: as in engine/audited-calls.ts; command

/** May come by the thousand. They have a budget of their own, so that they cannot push out a change. */
const ACTIVITY = [
  'task.failed', // state: failed or rejected; exit_code, error, reason (model/reasons.ts)
  'task.killed', // it has ended with its host or engine, or while its node was down
  'task.oom_killed', // kills: how many of its processes, since its last such entry
  'task.last_lines', // a note with `log_lines`
  'job.started', // the subject is the service
  'job.completed', // a task of a job has ended well
  'service.autoscaled', // from, to, cpu_percent
  'certificate.issued', // the subject is named by the host. issuer, until
  'certificate.renewed', // the same
  'certificate.failed', // message
  'dns_zone.published', // the addresses that its names lead to have changed. added, removed
  'dns_zone.failed', // message
  'issuer.failed', // an ACME authority does not answer, or refuses the account. message
  'touched', // a write that only matters to clients of the Docker API
] as const;

/**
 * `gap` has no subject, and is never stored: entries between its `time` and its `last_time` are missing, and no other
 * manager has supplied them. beginning: "true" if nothing is known before it; only: the one budget that has the gap.
 */
export type EntryType = Change | (typeof ACTIVITY)[number] | 'gap';

export type TimelineEntry = EntryMessage;

/** An entry before it has its key. The transaction gives it its time and its author, unless it names them. */
export type Note = Omit<TimelineEntryInput, 'key' | 'type'> & { type: EntryType };

export type Budget = 'changes' | 'activity';

const activity: ReadonlySet<string> = new Set(ACTIVITY);

export const budgetOf = (type: string): Budget => (activity.has(type) ? 'activity' : 'changes');
