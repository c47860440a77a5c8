/**
 * Handles the web UI's calls about volumes. They return what `swarm volume ls`, `inspect` and `backups` show from the
 * managers' records. The address of a backup target is never sent. Each call names the role that it needs ('view'), and
 * a live query is repeated at the given intervals.
 */
import * as v from 'valibot';
import { formatRfc3339, nanosToMillis, parseTime } from '../../lib/clock.js';
import { BACKUP_CAVEATS } from '../../lib/data-at-risk-text.js';
import { compareNaturally } from '../../lib/human.js';
import { getNodeName } from '../../model/node/name.js';
import { computeNextScheduledTime } from '../../model/service/schedule.js';
import { formatTaskName } from '../../model/task/name.js';
import { isTerminal, isDesiredToRun } from '../../model/task/state.js';
import { resolveOnLossPolicy, listVolumesUsedByTask } from '../../model/volume/binding.js';
import { findLatestBackupAge } from '../../model/volume/backup-age.js';
import { getLastFreeze, hasOutgrownFreeze } from '../../model/volume/methods/freeze.js';
import { formatExactVolumeRef } from '../../model/volume/names.js';
import {
  describeOperationProgress,
  getOperationName,
  describeOperationResult,
} from '../../model/volume/operation-text.js';
import { summarizeCopy } from '../../model/volume/copy-status.js';
import { getRestorableSpan } from '../../model/volume/restorable.js';
import { computeNextTestTime } from '../../model/volume/restore-tests.js';
import { selectNewestBackups } from '../../model/volume/secondary-backups.js';
import { roundUpToSecond, type RestorableSpan } from '../../model/volume/spans.js';
import { formatRetention } from '../../model/volume/policy.js';
import { formatVolumeRef } from '../../model/volume/refs.js';
import { describeStandbyLag, describeStandbyState } from '../../model/volume/standby-text.js';
import { shouldHaveStandby } from '../../model/volume/standby.js';
import { computeDailyUpload } from '../../model/volume/uploads.js';
import type { Task, Volume, VolumeOperation } from '../../proto/types.js';
import type {
  DataOperationSummary,
  VolumeNodeLocation,
  StandbySummary,
  VolumeCalls,
  VolumeDetail,
  VolumeSummary,
} from '../protocol/volumes.js';
import { createUserCall, type WebUiCallContext } from './context.js';
import type { MirrorState } from './mirror.js';
import { defineLiveQuery, nameSchema, emptySchema, defineQuery, type CallHandlerMap } from './call-handler.js';

/**
 * Polls often, since the server's cached cluster state (the mirror) has no volumes, and so does not change when an
 * operation makes progress.
 */
export const OPERATION_INTERVAL = { minMs: 500, maxMs: 1_000 };

/**
 * In the list of backups, a backup is `suspect` if it was empty or had shrunk, and `spans` are the time ranges in which
 * any point in time can be restored.
 */
export const volumeHandlers: CallHandlerMap<VolumeCalls> = {
  volumes: defineLiveQuery(
    'view',
    emptySchema,
    async (_, { cluster, call, mirror }) => {
      const { volumes } = await cluster.listVolumes({}, call);
      return volumes
        .map(createSummarizer(volumes, mirror.state).summaryOf)
        .sort((a, b) => compareNaturally(a.id, b.id));
    },
    { minMs: 1_000, maxMs: 2_000 },
  ),
  volume: defineLiveQuery(
    'view',
    v.object({ name: nameSchema }),
    (request, context) => fetchVolumeDetail(request.name, context),
    OPERATION_INTERVAL,
  ),
  'volume.backups': defineQuery('view', v.object({ id: nameSchema }), async (volume, context) => {
    const request = { ref: formatExactVolumeRef(volume), target: '', cluster_id: '' };
    const { repositories } = await context.cluster.listBackups(request, createUserCall(context));
    return {
      backups: repositories
        .flatMap(({ backups }) =>
          backups.map(({ id, time, kind, bytes, node, suspect }) => ({ id, time, kind, bytes, node, suspect })),
        )
        .sort((a, b) => parseTime(a.time) - parseTime(b.time))
        .reverse(),
      spans: repositories.flatMap(({ spans }) => spans.map(roundRestorableRange)).reverse(),
      errors: repositories.flatMap(({ err }) => err || []),
    };
  }),
};

/** Returns functions that summarize volumes. The tasks are indexed once for all volumes. */
function createSummarizer(allVolumes: readonly Volume[], state: MirrorState) {
  const volumesByName = Map.groupBy(allVolumes, (volume) => volume.name);
  const volumes = { byName: (volumeName: string) => volumesByName.get(volumeName) ?? [] };
  const view = { nodes: state.nodes, volumes: new Map(allVolumes.map((volume) => [volume.id, volume])) };
  const taskVolumePairs = [...state.tasks.values()]
    .filter((task) => isDesiredToRun(task) && !isTerminal(task.status.state))
    .flatMap((task) => listVolumesUsedByTask(task, { volumes }).map(({ id }) => ({ id, task })));
  const pairsByVolumeId = Map.groupBy(taskVolumePairs, ({ id }) => id);
  // A volume's record also lists services that were removed, so those are filtered out.
  const existingServices = new Set([...state.services.values()].map(({ spec }) => spec.name));
  const listTasks = ({ id }: Volume): Task[] => (pairsByVolumeId.get(id) ?? []).map(({ task }) => task);
  /**
   * `home` is the node with the volume's true copy, and `copies` are its copies on other nodes. `volume.missing` is
   * 'present' unless the true copy has disappeared. `setAsideAs` is the name under which a copy was set aside, if it
   * was renamed.
   */
  const toSummary = (volume: Volume): VolumeSummary => {
    const services = new Set([...volume.services, ...listTasks(volume).map(({ service_name }) => service_name)]);
    return {
      id: volume.id,
      home: volume.node_id === '' ? null : toNodeLocation(volume.node_id, state),
      isMissing: volume.missing !== 'present',
      hasDriver: volume.has_driver,
      isInUse: volume.in_use,
      services: [...services].filter((service) => existingServices.has(service)).sort(compareNaturally),
      copies: volume.copies.map((copy) => ({
        ...toNodeLocation(copy.node_id, state),
        ...summarizeCopy({ volume, nodeId: copy.node_id, name: copy.name || volume.name, state: copy.state }, view),
        state: copy.state,
        since: copy.since,
        setAsideAs: copy.name,
      })),
      operation: volume.operation && toOperationSummary(volume.operation),
      hasBackups: volume.policy.backup !== null,
      lastBackupAt: selectNewestBackups(volume).backup_status.last_good_at,
    };
  };
  return { tasksOf: listTasks, summaryOf: toSummary };
}

function toNodeLocation(nodeId: string, state: MirrorState): VolumeNodeLocation {
  const node = state.nodes.get(nodeId);
  return {
    node: state.getNodeName(nodeId),
    standing: !node ? 'removed' : node.status.state === 'down' ? 'down' : 'up',
  };
}

/** Summarizes the volume's standby: a second PostgreSQL server that replicates its database. */
function toStandbySummary(volume: Volume, state: MirrorState): StandbySummary {
  const { node_id = '', failovers = 0, switchovers = 0 } = volume.standby ?? {};
  const place = node_id === '' ? null : toNodeLocation(node_id, state);
  return { place, state: describeStandbyState(volume), lag: describeStandbyLag(volume), failovers, switchovers };
}

function toOperationSummary(operation: VolumeOperation): DataOperationSummary {
  const { id, state, automatic, requested_at } = operation;
  return {
    id,
    kind: getOperationName(operation),
    state: operation.suspect ? 'suspect' : state,
    automatic,
    requestedAt: requested_at,
    text: state === 'running' ? describeOperationProgress(operation) : describeOperationResult(operation),
    share: computeProgressFraction(operation),
  };
}

export const computeProgressFraction = ({
  progress,
}: Pick<VolumeOperation, 'progress'>): DataOperationSummary['share'] =>
  progress && progress.total_bytes > 0 ? progress.bytes / progress.total_bytes : null;

/** Rounds the start up, since the web UI shows whole seconds, and `--at` must accept the first time shown. */
const roundRestorableRange = ({ from, until }: RestorableSpan): RestorableSpan => ({
  from: roundUpToSecond(from),
  until,
});

export const formatOptionalTime = (time: number): string => (Number.isFinite(time) ? formatRfc3339(time) : '');

/**
 * In the result, `tests` are the scheduled test restores, `onLoss` says what happens if the volume's node is lost,
 * `checkedAt` is the time of the last integrity check of the backups, and `log` is the archive of PostgreSQL's WAL.
 */
async function fetchVolumeDetail(ref: string, context: WebUiCallContext): Promise<VolumeDetail> {
  const { cluster, clock, mirror } = context;
  const call = createUserCall(context);
  const [{ volumes }, clusterObject] = await Promise.all([cluster.listVolumes({}, call), cluster.getCluster({}, call)]);
  // Try `ref` as an id first, since as a name it may resolve to another record.
  const volume = volumes.find(({ id }) => id === ref) ?? (await cluster.getVolume({ ref }, call));
  const { state } = mirror;
  const { summaryOf: toSummary, tasksOf: listTasks } = createSummarizer(volumes, state);
  const nodeNames = new Map([...state.nodes].map(([id, node]) => [id, getNodeName(node)]));
  const { policy, backup_status: status } = volume;
  const { backup } = policy;
  const span = getRestorableSpan(status);
  const caveat = findLatestBackupAge({ ...volume, secondary: null })?.caveat;
  const nextBackupAt =
    backup?.schedule && volume.in_use ? computeNextScheduledTime(backup.schedule, clock.now()) : Infinity;
  return {
    ...toSummary(volume),
    ref: formatVolumeRef(volume, volumes, nodeNames),
    tasks: listTasks(volume)
      .map((task) => ({ id: task.id, name: formatTaskName(task) }))
      .sort((a, b) => compareNaturally(a.name, b.name)),
    onLoss: resolveOnLossPolicy(volume, clusterObject),
    policy: backup && {
      target: backup.target,
      method: backup.method,
      schedule: backup.schedule,
      keep: formatRetention(backup.keep),
      nextAt: formatOptionalTime(nextBackupAt),
    },
    isInStackBackup: volume.stacks.length > 0,
    lastBackupBytes: status.last_bytes,
    backupHolders: status.holder_ids.map((id) => state.getNodeName(id)),
    dailyUpload: computeDailyUpload(status) ?? null,
    lastFreeze: nanosToMillis(getLastFreeze(volume)),
    hasOutgrownFreeze: hasOutgrownFreeze(volume),
    givenUp: status.given_up,
    backupCaveat: caveat ? BACKUP_CAVEATS[caveat] : '',
    suspectBackup: status.suspect && { at: status.suspect.began_at, bytes: status.suspect.bytes },
    checkedAt: status.checked_at,
    testedAt: status.tested_at,
    hasFailedTest: status.test_failure !== '',
    tests: backup?.test_schedule
      ? { schedule: backup.test_schedule, nextAt: formatOptionalTime(computeNextTestTime(volume)) }
      : null,
    log: status.archive && {
      span: span ? roundRestorableRange(span) : null,
      receivedUntil: status.archive.received_until,
    },
    standby: shouldHaveStandby(volume) ? toStandbySummary(volume, state) : null,
    history: volume.history.map(toOperationSummary).reverse(),
  };
}
