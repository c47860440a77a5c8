/**
 * Classifies a change in the cluster store as an outcome for the metrics, such as a failed task or a completed update.
 * Pure.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { getTaskReason } from '../../model/reasons.js';
import { formatBackupSetRepositoryId } from '../../model/stack/backup.js';
import type {
  BackupTarget,
  Service,
  StackBackup,
  StackRevision,
  Task,
  UpdateStatus,
  Volume,
} from '../../proto/types.js';
import { describeManagersBackup } from '../monitoring/timeline/derive/volumes.js';
import type { StoreEvent } from '../store/types.js';

/**
 * All outcomes are listed in advance, so that each series begins at 0. Otherwise Prometheus would miss its first
 * increment. The topics `start` and `failure` are about tasks, and `run` is about the runs of jobs. A deploy is
 * `untried` if all its services were stopped.
 */
export const OUTCOMES = {
  start: ['running'],
  failure: ['exited', 'out_of_memory', 'unhealthy', 'never_ready', 'start_failed', 'rejected'],
  update: ['completed', 'paused', 'rolled_back', 'rollback_paused'],
  run: ['succeeded', 'failed'],
  deploy: ['succeeded', 'failed', 'superseded', 'untried'],
  backup: ['succeeded', 'failed'],
} as const;
export type OutcomeTopic = keyof typeof OUTCOMES;
type TopicOutcome<T extends OutcomeTopic> = (typeof OUTCOMES)[T][number];

/**
 * `subject`: the id of a service, volume or backup target, the name of a stack, or the id of a stack's backup
 * repository.
 */
export type CountedOutcome = {
  [T in OutcomeTopic]: { topic: T; subject: string; outcome: TopicOutcome<T>; took?: Millis };
}[OutcomeTopic];

/**
 * One-off tasks of `swarm run`, which have `task.run`, are not counted. A stack revision is the stored record of one
 * deploy.
 */
export function classifyEvent(event: StoreEvent): CountedOutcome | undefined {
  if (event.action === 'remove') return undefined;
  if (event.kind === 'stack_revision')
    return classifyDeploy(event.action === 'update' ? event.old : undefined, event.object);
  if (event.action === 'create') return undefined;
  if (event.kind === 'task') return event.object.run ? undefined : classifyTaskChange(event.old, event.object);
  if (event.kind === 'service') return classifyUpdate(event.old, event.object);
  if (event.kind === 'volume') return classifyVolumeBackup(event.old, event.object);
  if (event.kind === 'stack_backup') return classifyStackBackup(event.old, event.object);
  return event.kind === 'backup_target' ? classifyManagersBackup(event.old, event.object) : undefined;
}

const millisBetween = (from: string, to: string): Millis => parseTime(to) - parseTime(from);

function classifyTaskChange(old: Task, task: Task): CountedOutcome | undefined {
  const { service_id: subject, status } = task;
  if (old.running_since === '' && task.running_since !== '')
    return { topic: 'start', subject, outcome: 'running', took: millisBetween(task.created_at, task.running_since) };
  // `unheard` means that the task was lost with its node, and did not fail by itself.
  if (status.state === old.status.state || status.unheard) return undefined;
  if (status.state === 'rejected') return { topic: 'failure', subject, outcome: 'rejected' };
  if (status.state !== 'failed') return undefined;
  const reason: string | undefined = getTaskReason(status);
  return { topic: 'failure', subject, outcome: OUTCOMES.failure.find((each) => each === reason) ?? 'exited' };
}

const UPDATE_OUTCOMES: Partial<Record<UpdateStatus['state'], TopicOutcome<'update'>>> = {
  completed: 'completed',
  paused: 'paused',
  rollback_completed: 'rolled_back',
  rollback_paused: 'rollback_paused',
};

function classifyUpdate(
  { update_status: old }: Service,
  { id: subject, update_status: current }: Service,
): CountedOutcome | undefined {
  const outcome = current && current.state !== old?.state && UPDATE_OUTCOMES[current.state];
  if (!outcome) return undefined;
  const timing = outcome === 'completed' && { took: millisBetween(current.started_at, current.completed_at) };
  return { topic: 'update', subject, outcome, ...timing };
}

/** A revision with the cause `found` is no deploy: it records services that existed before. */
function classifyDeploy(old: StackRevision | undefined, current: StackRevision): CountedOutcome | undefined {
  const { stack: subject, state, cause } = current;
  if (cause === 'found' || state === 'applying' || state === 'converging' || state === old?.state) return undefined;
  const timing = state === 'succeeded' && { took: millisBetween(current.created_at, current.updated_at) };
  return { topic: 'deploy', subject, outcome: state, ...timing };
}

function classifyVolumeBackup({ operation }: Volume, { id: subject, history }: Volume): CountedOutcome | undefined {
  const ended = operation?.kind === 'backup' ? history.find(({ id }) => id === operation.id) : undefined;
  if (ended?.state === 'failed') return { topic: 'backup', subject, outcome: 'failed' };
  if (ended?.state !== 'succeeded') return undefined;
  return { topic: 'backup', subject, outcome: 'succeeded', took: millisBetween(ended.requested_at, ended.ended_at) };
}

function classifyStackBackup(
  { operation }: StackBackup,
  { id: stack, history }: StackBackup,
): CountedOutcome | undefined {
  const outcome = operation?.kind === 'backup' && history.find(({ id }) => id === operation.id)?.state;
  if (outcome !== 'succeeded' && outcome !== 'failed') return undefined;
  return { topic: 'backup', subject: formatBackupSetRepositoryId(stack), outcome };
}

function classifyManagersBackup(old: BackupTarget, current: BackupTarget): CountedOutcome | undefined {
  const [entry] = describeManagersBackup(old, current);
  return (
    entry && {
      topic: 'backup',
      subject: current.id,
      outcome: entry.type === 'managers_backup.failed' ? 'failed' : 'succeeded',
    }
  );
}
