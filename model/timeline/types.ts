/**
 * The types of the entries in the timeline. They are stored, and read by other versions: add new ones, and never rename
 * one.
 *
 * The comment after a type lists the keys of the entry's `facts` (its details, as strings). Most entries are derived
 * from changes to stored objects. A "note" is an entry that is recorded explicitly, since no object shows it. The
 * "subject" is the object that an entry is about.
 *
 * `canary.holding` means that the canaries are up and the update waits, and `canary.switched` that the traffic now goes
 * to the new version. An incident groups the health problems with one cause, and a silence suppresses alerts.
 */
import type { TimelineEntry as EntryMessage, TimelineEntryInput } from '../../proto/gen/swarm/v1/TimelineEntry.js';

/**
 * Rare entries, which are retained for a long time. An entry whose type ends in `created` or `updated` may have
 * `differences`, and the fact more_differences if there are too many.
 */
type ChangeEntryType =
  | 'service.created' // image
  | 'service.updated' // cause (of its revision: auto_updated, rolled_back…); restores (a revision's number)
  | 'service.restarted' // an update that only forces new tasks
  | 'service.scaled' // from, to
  | 'service.stopped'
  | 'service.started'
  | 'service.removed'
  | 'logs.purged' // the subject is the service, which may have been removed
  | 'maintenance.started' // host; the subject is the swarm
  | 'maintenance.ended' // host
  | 'update.completed' // for update.* and canary.*, the subject is the service
  | 'update.paused' // message, reason
  | 'update.rollback_started' // message, reason
  | 'update.rollback_paused' // message, reason
  | 'update.rollback_completed'
  | 'canary.holding'
  | 'canary.switched'
  | 'canary.promoted'
  | 'deploy.started' // cause (deployed or rolled_back), restores, services (those changed); subject: the stack
  // deploy.started has commit, commit_author and commit_subject too, if the deploy came from a git repository.
  // The start and the end of a rollback have `cause`, and automatic: "true" if no user has requested it.
  | 'deploy.succeeded' // message: which services were not tried
  | 'deploy.failed' // message
  | 'deploy.superseded' // message
  | 'share.added' // shares; the subject is the stack
  | 'share.removed' // shares
  | 'follow.started' // source, role; for follow.*, the subject is the stack
  | 'follow.updated' // source, role
  | 'follow.stopped' // source, role
  | 'follow.paused' // cause
  | 'follow.resumed'
  | 'follow.failed' // commit, message; the commit has stored no revision
  | 'follow.awaits_consent' // commit, message
  | 'follow.approved' // commit, message
  | 'node.joined' // role
  | 'node.down' // message, reason; left: "true" after `swarm leave`
  | 'node.back' // down_since
  | 'node.availability' // from, to
  | 'node.role' // from, to
  | 'node.updated' // its name, labels, or the version of swarmd or of the engine
  | 'node.removed'
  | 'manager.unreachable' // message (what the manager reports about its disk); the subject is the node
  | 'manager.reachable'
  | 'leader.elected' // a note; the subject is the node
  | 'variables.updated'
  | 'variables.read' // a note; names: the variables that a build has got as secrets
  | 'secret.created'
  | 'secret.updated'
  | 'secret.removed'
  | 'config.created'
  | 'config.updated'
  | 'config.removed'
  | 'network.created'
  | 'network.removed'
  | 'volume.started' // operation (a `VolumeOperationName`); automatic: "true"; to (a node's name)
  | 'volume.succeeded' // as volume.started, and message
  | 'volume.failed'
  | 'volume.cancelled'
  | 'volume.relocated' // from, to (node names); tasks now use the copy on another node
  | 'volume.standby_in_sync' // standby: the name of its node
  | 'volume.standby_lost'
  | 'stack_backup.started' // operation: backup, restore or test; automatic: "true"
  | 'stack_backup.succeeded' // as stack_backup.started, and message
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
  | 'cluster.outage' // from, to (times); the swarm had no leader
  | 'incident.opened' // rule, severity, title, since, and the text of its message
  | 'incident.worsened' // as incident.opened; the incident has become critical
  | 'incident.closed' // as incident.opened, with until in place of text
  | 'silence.created' // until, comment; silences the entry's stack, service or node, or else the cluster
  | 'silence.removed'
  | 'alert_channel.created'
  | 'alert_channel.updated'
  | 'alert_channel.removed'
  | 'dns_zone.created'
  | 'dns_zone.updated'
  | 'dns_zone.removed'
  | 'dns_zone.taken' // name; a user has let the leader replace existing DNS records
  | 'grant.created' // role, stacks, credential; a grant is a user's access
  | 'grant.used' // role, stacks
  | 'grant.removed' // credential: link, sign_in or certificate
  | 'run.started' // command; started by `swarm run`
  | 'run.ended' // exit_code; reason: why it was stopped
  | 'alert.sent' // a note
  | 'image.sent' // a note, about the entry's node. others: more names in the same archive
  | 'task.visited'; // a note; a user worked in a container: action, command

/**
 * Frequent entries, which may come by the thousand. They have their own retention budget (a limit on age and size), so
 * that they cannot evict a change.
 */
const ACTIVITY_ENTRY_TYPES = [
  'task.failed', // state: failed or rejected; exit_code, error, reason (a code)
  'task.killed', // the task died with its host or engine, or while its node was down
  'task.oom_killed', // kills: how many processes were killed since the task's last such entry
  'task.last_lines', // a note with `log_lines`
  'job.started', // the subject is the service
  'job.completed', // a task of a job has completed successfully
  'service.autoscaled', // from, to, cpu_percent
  'certificate.issued', // issuer, until; the subject's name is the host
  'certificate.renewed', // as certificate.issued
  'certificate.failed', // message
  'dns_zone.published', // added, removed; the addresses of the zone's names have changed
  'dns_zone.failed', // message
  'follow.fetch_failed', // message
  'backup_target.failed', // a note; code, raw_error: as restic, ssh or the engine has worded it
  'issuer.failed', // message; an ACME authority does not answer, or rejects the account
  'touched', // a write that only matters to clients of the Docker API
] as const;

/**
 * A `gap` entry has no subject, and is never stored. It says that entries between its `time` and its `last_time` are
 * missing, and that no other manager has supplied them. Its facts are `beginning` ("true" if nothing is known before
 * the gap) and `only` (the retention budget with the gap, if it is just one).
 */
export type EntryType = ChangeEntryType | (typeof ACTIVITY_ENTRY_TYPES)[number] | 'gap';

export type TimelineEntry = EntryMessage;

/** An entry that has no key yet. It gets its time and author from its transaction, unless it sets them. */
export type TimelineNote = Omit<TimelineEntryInput, 'key' | 'type'> & { type: EntryType };

export type RetentionBudget = 'changes' | 'activity';

const activityTypes: ReadonlySet<string> = new Set(ACTIVITY_ENTRY_TYPES);

export const getRetentionBudget = (type: string): RetentionBudget => (activityTypes.has(type) ? 'activity' : 'changes');
