/**
 * Handles the web UI's calls for backup sets. They return what `swarm stack backups` shows. The stack "" selects all
 * stacks. A backup set is `suspect` if its data has shrunk so much that it does not count as good. Its `revision` and
 * `release` are the number and the name of the stack's deploy that it contains. `mirror` is the server's cache of the
 * cluster state.
 */
import * as v from 'valibot';
import { parseTime, type Millis } from '../../lib/clock.js';
import { compareNaturally } from '../../lib/human.js';
import { computeNextScheduledTime } from '../../model/service/schedule.js';
import { listStackBackupProblems } from '../../model/stack/backup-health.js';
import { describeStackOperationProgress, describeStackOperationOutcome } from '../../model/stack/operation-text.js';
import {
  getBackupSetRetention,
  getInheritedMethod,
  findStackBackupPolicy,
  resolveStackBackup,
} from '../../model/stack/backup.js';
import { formatMissingVolume, listMissingNames, isPartialSet } from '../../model/stack/partial-set.js';
import { describePin } from '../../model/stack/pinned-sets.js';
import { formatRetention } from '../../model/volume/policy.js';
import { computeStackDailyUpload } from '../../model/volume/uploads.js';
import type { Cluster, StackBackup, StackOperation, Volume } from '../../proto/types.js';
import type { BackupSetCalls, ProtectedStack, BackupSetOperation, BackupSetsStatus } from '../protocol/backup-sets.js';
import { createUserCall, type WebUiCallContext } from './context.js';
import { defineLiveQuery, nameSchema, defineQuery, type CallHandlerMap } from './call-handler.js';
import type { MirrorState } from './mirror.js';
import { listMirroredStackServices } from './stacks/services.js';
import { OPERATION_INTERVAL, computeProgressFraction, formatOptionalTime } from './volumes.js';

const stackFilterSchema = v.object({ stack: v.union([v.literal(''), nameSchema]) });

/** 'view' is the user role that a call needs. A live query responds again whenever its result changes. */
export const backupSetHandlers: CallHandlerMap<BackupSetCalls> = {
  'sets.status': defineLiveQuery(
    'view',
    stackFilterSchema,
    ({ stack }, context) => fetchBackupSetsStatus(stack, context),
    OPERATION_INTERVAL,
  ),
  'sets.stored': defineQuery('view', stackFilterSchema, async (request, context) => {
    const { cluster, call } = context;
    const [{ sets, warnings }, ownCluster] = await Promise.all([
      cluster.listBackupSets({ ...request, target: '' }, createUserCall(context)),
      cluster.getCluster({}, call),
    ]);
    return {
      sets: sets
        .toReversed()
        .map(({ id, stack, target, time, revision, release, bytes, suspect, cluster_id, ...contents }) => ({
          ...{ id, stack, target, time, revision, release, bytes, suspect },
          missing: listMissingNames(contents),
          cluster: cluster_id,
          ...(contents.is_unreachable && { isUnreachable: true }),
          ...(contents.pin && { pin: describePin(contents.pin) }),
          isForeign: cluster_id !== ownCluster.id,
        })),
      errors: warnings,
    };
  }),
};

async function fetchBackupSetsStatus(stackFilter: string, context: WebUiCallContext): Promise<BackupSetsStatus> {
  const { cluster, call, clock, mirror } = context;
  const [{ stacks: records }, { volumes }, settings] = await Promise.all([
    cluster.listStackBackups({}, call),
    cluster.listVolumes({}, call),
    cluster.getCluster({}, call),
  ]);
  const matchesFilter = (...names: string[]): boolean => stackFilter === '' || names.includes(stackFilter);
  const filterAndSort = (operations: BackupSetOperation[]): BackupSetOperation[] =>
    operations
      .filter(({ stack, source }) => matchesFilter(stack, source))
      .sort((a, b) => parseTime(b.requestedAt) - parseTime(a.requestedAt));
  return {
    stacks: records
      .filter(({ id }) => matchesFilter(id))
      .flatMap((record) => toProtectedStack(record, mirror.state, volumes, clock.now(), settings) ?? [])
      .sort((a, b) => compareNaturally(a.name, b.name)),
    underWay: filterAndSort(
      records.flatMap(({ id, operation }) => (operation ? toRunningOperation(id, operation) : [])),
    ),
    history: filterAndSort(
      records.flatMap(({ id, history }) => history.map((operation) => toEndedOperation(id, operation))),
    ),
  };
}

/** Returns the stack's backup policy and status, or undefined if it has no policy. */
function toProtectedStack(
  record: StackBackup,
  state: MirrorState,
  volumes: readonly Volume[],
  now: Millis,
  cluster: Cluster,
): ProtectedStack | undefined {
  const services = listMirroredStackServices(record.id, state);
  const policy = findStackBackupPolicy(services, cluster);
  if (!policy) return undefined;
  const { id, status, partial_set: partial } = record;
  const isScheduled = policy.schedule !== '' && !services.every(({ stopped }) => stopped);
  const statuses = [
    status,
    ...volumes.flatMap(({ stacks, backup_status }) => (stacks.includes(id) ? backup_status : [])),
  ];
  const holderIds = new Set(statuses.flatMap(({ holder_ids }) => holder_ids));
  return {
    name: id,
    policy: {
      target: policy.target,
      schedule: policy.schedule,
      nextAt: isScheduled ? formatOptionalTime(computeNextScheduledTime(policy.schedule, now)) : '',
      keep: formatRetention(getBackupSetRetention(policy)),
      testSchedule: policy.test_schedule,
      excluded: [...new Set(services.flatMap(({ spec }) => resolveStackBackup(spec, cluster)?.excluded ?? []))],
    },
    method: getInheritedMethod(policy),
    givenUp: status.given_up,
    lastGood:
      status.last_good_at === ''
        ? null
        : { id: status.last_snapshot, time: status.last_good_at, bytes: status.last_bytes },
    holders: [...holderIds].map((nodeId) => state.getNodeName(nodeId)).sort(compareNaturally),
    dailyUpload: computeStackDailyUpload(id, volumes) ?? null,
    suspectAt: status.suspect?.began_at ?? '',
    partial: partial && { time: partial.time, missing: partial.missing_volumes.map(formatMissingVolume) },
    testedAt: status.tested_at,
    hasFailedTest: status.test_failure !== '',
    problemCount: listStackBackupProblems(record, services, now, cluster).length,
  };
}

/** `source` is the stack that was backed up. It differs from `stack` if the set is restored under another name. */
const getCommonFields = (stack: string, { id, kind, automatic, requested_at, set }: StackOperation) => ({
  ...{ id, kind, automatic, stack },
  source: set.stack || stack,
  requestedAt: requested_at,
});

const toRunningOperation = (stack: string, operation: StackOperation): BackupSetOperation => ({
  ...getCommonFields(stack, operation),
  state: 'running',
  text: describeStackOperationProgress(operation),
  share: computeProgressFraction(operation),
  isCancellable: !operation.cancelled && operation.phase !== 'replacing' && operation.phase !== 'removing',
});

function toEndedOperation(stack: string, operation: StackOperation): BackupSetOperation {
  const common = getCommonFields(stack, operation);
  const { kind, state, suspect, warnings, set } = operation;
  const flaw = isPartialSet(set) && !set.suspect ? 'partial' : 'suspect';
  const resultText = describeStackOperationOutcome(`stack ${kind === 'test' ? common.source : stack}`, operation);
  return {
    ...common,
    state: state === 'succeeded' && suspect ? flaw : state,
    text: [resultText, ...warnings].join('. Warning: '),
    share: null,
    isCancellable: false,
  };
}
