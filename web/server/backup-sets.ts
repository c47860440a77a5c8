/**
 * Handles the web UI's calls for backup sets (backups of whole stacks). They return what `swarm stack backups` shows.
 */
import * as v from 'valibot';
import { parseTime, type Millis } from '../../lib/clock.js';
import { naturalOrder } from '../../lib/human.js';
import { nextTime } from '../../model/service/schedule.js';
import { stackBackupProblems } from '../../model/stack/backup-health.js';
import { stackOperationDoing, stackOperationEnding } from '../../model/stack/backup-words.js';
import { setsToKeep, stackPolicyOf } from '../../model/stack/backup.js';
import { retentionText } from '../../model/volume/policy.js';
import type { Service, StackBackup, StackOperation } from '../../proto/types.js';
import type { BackupSetCalls, ProtectedStack, SetOperation, SetsStatus } from '../protocol/backup-sets.js';
import { asUser, type Context } from './context.js';
import { live, name, query, type Rows } from './row.js';
import { servicesOf } from './stacks/services.js';
import { OPERATION_PACE, shareOf, timeOf } from './volumes.js';

const ofStack = v.object({ stack: v.union([v.literal(''), name]) });

export const backupSetRows: Rows<BackupSetCalls> = {
  'sets.status': live('view', ofStack, ({ stack }, context) => statusOf(stack, context), OPERATION_PACE),
  'sets.stored': query('view', ofStack, async (asked, context) => {
    const { cluster, call } = context;
    const [{ sets, warnings }, own] = await Promise.all([
      cluster.listBackupSets({ ...asked, target: '' }, asUser(context)),
      cluster.getCluster({}, call),
    ]);
    return {
      sets: sets.toReversed().map(({ id, stack, target, time, revision, release, bytes, suspect, cluster_id }) => ({
        ...{ id, stack, target, time, revision, release, bytes, suspect },
        cluster: cluster_id,
        isForeign: cluster_id !== own.id,
      })),
      errors: warnings,
    };
  }),
};

async function statusOf(wanted: string, context: Context): Promise<SetsStatus> {
  const { cluster, clock, mirror } = context;
  const { stacks: records } = await cluster.listStackBackups({}, asUser(context));
  const isWanted = (...names: string[]): boolean => wanted === '' || names.includes(wanted);
  const shown = (operations: SetOperation[]): SetOperation[] =>
    operations
      .filter(({ stack, source }) => isWanted(stack, source))
      .sort((a, b) => parseTime(b.requestedAt) - parseTime(a.requestedAt));
  return {
    stacks: records
      .filter(({ id }) => isWanted(id))
      .flatMap((record) => protectionOf(record, servicesOf(record.id, mirror.state), clock.now()) ?? [])
      .sort((a, b) => naturalOrder(a.name, b.name)),
    underWay: shown(records.flatMap(({ id, operation }) => (operation ? running(id, operation) : []))),
    history: shown(records.flatMap(({ id, history }) => history.map((operation) => ended(id, operation)))),
  };
}

function protectionOf(record: StackBackup, services: readonly Service[], now: Millis): ProtectedStack | undefined {
  const policy = stackPolicyOf(services);
  if (!policy) return undefined;
  const { id, status } = record;
  const isScheduled = policy.schedule !== '' && !services.every(({ stopped }) => stopped);
  return {
    name: id,
    policy: {
      target: policy.target,
      schedule: policy.schedule,
      nextAt: isScheduled ? timeOf(nextTime(policy.schedule, now)) : '',
      keep: retentionText(setsToKeep(policy)),
      testSchedule: policy.test_schedule,
      excluded: [...new Set(services.flatMap(({ spec }) => spec.stack_backup?.excluded ?? []))],
    },
    lastGood:
      status.last_good_at === ''
        ? null
        : { id: status.last_snapshot, time: status.last_good_at, bytes: status.last_bytes },
    suspectAt: status.suspect?.began_at ?? '',
    testedAt: status.tested_at,
    hasFailedTest: status.test_failure !== '',
    problemCount: stackBackupProblems(record, services, now).length,
  };
}

const identityOf = (stack: string, { id, kind, automatic, requested_at, set }: StackOperation) => ({
  ...{ id, kind, automatic, stack },
  source: set.stack || stack,
  requestedAt: requested_at,
});

const running = (stack: string, operation: StackOperation): SetOperation => ({
  ...identityOf(stack, operation),
  state: 'running',
  text: stackOperationDoing(operation),
  share: shareOf(operation),
  isCancellable: !operation.cancelled && operation.phase !== 'replacing' && operation.phase !== 'removing',
});

function ended(stack: string, operation: StackOperation): SetOperation {
  const identity = identityOf(stack, operation);
  const { kind, state, suspect, warnings } = operation;
  const ending = stackOperationEnding(`stack ${kind === 'test' ? identity.source : stack}`, operation);
  return {
    ...identity,
    state: state === 'succeeded' && suspect ? 'suspect' : state,
    text: [ending, ...warnings].join('. Warning: '),
    share: null,
    isCancellable: false,
  };
}
