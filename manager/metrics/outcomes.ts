/** Classifies a store event as an outcome for the metrics, such as a failed task or a completed update. Pure. */
import { parseTime, type Millis } from '../../lib/clock.js';
import { taskReason } from '../../model/reasons.js';
import { setsRepositoryOf } from '../../model/stack/backup.js';
import type {
  BackupTarget,
  Service,
  StackBackup,
  StackRevision,
  Task,
  UpdateStatus,
  Volume,
} from '../../proto/types.js';
import { managersBackup } from '../monitoring/timeline/derive/volumes.js';
import type { StoreEvent } from '../store/types.js';

/**
 * All outcomes are listed in advance, so that each series begins at 0. Otherwise Prometheus would miss its first
 * increment.
 */
export const OUTCOMES = {
  start: ['running'],
  failure: ['exited', 'out_of_memory', 'unhealthy', 'never_ready', 'start_failed', 'rejected'],
  update: ['completed', 'paused', 'rolled_back', 'rollback_paused'],
  run: ['succeeded', 'failed'],
  deploy: ['succeeded', 'failed', 'superseded', 'untried'],
  backup: ['succeeded', 'failed'],
} as const;
export type Topic = keyof typeof OUTCOMES;
type OutcomeOf<T extends Topic> = (typeof OUTCOMES)[T][number];

/** `subject`: the id of a service, volume or backup target, or the name of a stack or of its repository. */
export type Outcome = { [T in Topic]: { topic: T; subject: string; outcome: OutcomeOf<T>; took?: Millis } }[Topic];

export function outcomeOf(event: StoreEvent): Outcome | undefined {
  if (event.action === 'remove') return undefined;
  if (event.kind === 'stack_revision') return ofDeploy(event.action === 'update' ? event.old : undefined, event.object);
  if (event.action === 'create') return undefined;
  if (event.kind === 'task') return event.object.run ? undefined : ofTask(event.old, event.object);
  if (event.kind === 'service') return ofUpdate(event.old, event.object);
  if (event.kind === 'volume') return ofBackup(event.old, event.object);
  if (event.kind === 'stack_backup') return ofSet(event.old, event.object);
  return event.kind === 'backup_target' ? ofManagersBackup(event.old, event.object) : undefined;
}

const between = (from: string, to: string): Millis => parseTime(to) - parseTime(from);

function ofTask(old: Task, task: Task): Outcome | undefined {
  const { service_id: subject, status } = task;
  if (old.running_since === '' && task.running_since !== '')
    return { topic: 'start', subject, outcome: 'running', took: between(task.created_at, task.running_since) };
  // `unheard` means that the task was lost with its node, and did not fail by itself.
  if (status.state === old.status.state || status.unheard) return undefined;
  if (status.state === 'rejected') return { topic: 'failure', subject, outcome: 'rejected' };
  if (status.state !== 'failed') return undefined;
  const reason: string | undefined = taskReason(status);
  return { topic: 'failure', subject, outcome: OUTCOMES.failure.find((each) => each === reason) ?? 'exited' };
}

const UPDATE_ENDS: Partial<Record<UpdateStatus['state'], OutcomeOf<'update'>>> = {
  completed: 'completed',
  paused: 'paused',
  rollback_completed: 'rolled_back',
  rollback_paused: 'rollback_paused',
};

function ofUpdate({ update_status: old }: Service, { id: subject, update_status: now }: Service): Outcome | undefined {
  const outcome = now && now.state !== old?.state && UPDATE_ENDS[now.state];
  if (!outcome) return undefined;
  const took = outcome === 'completed' && { took: between(now.started_at, now.completed_at) };
  return { topic: 'update', subject, outcome, ...took };
}

function ofDeploy(old: StackRevision | undefined, now: StackRevision): Outcome | undefined {
  const { stack: subject, state, cause } = now;
  if (cause === 'found' || state === 'applying' || state === 'converging' || state === old?.state) return undefined;
  const took = state === 'succeeded' && { took: between(now.created_at, now.updated_at) };
  return { topic: 'deploy', subject, outcome: state, ...took };
}

function ofBackup({ operation }: Volume, { id: subject, history }: Volume): Outcome | undefined {
  const ended = operation?.kind === 'backup' ? history.find(({ id }) => id === operation.id) : undefined;
  if (ended?.state === 'failed') return { topic: 'backup', subject, outcome: 'failed' };
  if (ended?.state !== 'succeeded') return undefined;
  return { topic: 'backup', subject, outcome: 'succeeded', took: between(ended.requested_at, ended.ended_at) };
}

function ofSet({ operation }: StackBackup, { id: stack, history }: StackBackup): Outcome | undefined {
  const outcome = operation?.kind === 'backup' && history.find(({ id }) => id === operation.id)?.state;
  if (outcome !== 'succeeded' && outcome !== 'failed') return undefined;
  return { topic: 'backup', subject: setsRepositoryOf(stack), outcome };
}

function ofManagersBackup(old: BackupTarget, now: BackupTarget): Outcome | undefined {
  const [told] = managersBackup(old, now);
  return (
    told && {
      topic: 'backup',
      subject: now.id,
      outcome: told.type === 'managers_backup.failed' ? 'failed' : 'succeeded',
    }
  );
}
