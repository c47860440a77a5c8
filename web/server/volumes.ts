/**
 * Handles the web UI's volume calls. They return what `swarm volume ls`, `inspect` and `backups` show from the
 * managers' records. The address of a backup target is never sent.
 */
import * as v from 'valibot';
import { rfc3339 } from '../../lib/clock.js';
import { groupBy } from '../../lib/group-by.js';
import { naturalOrder } from '../../lib/human.js';
import { nodeName } from '../../model/node/name.js';
import { nextTime } from '../../model/service/schedule.js';
import { taskName } from '../../model/task/name.js';
import { isTerminal, isWanted } from '../../model/task/state.js';
import { onLossOf, volumesUsedBy } from '../../model/volume/binding.js';
import { exactRef } from '../../model/volume/names.js';
import { operationDoing, operationName, operationResult } from '../../model/volume/operation-words.js';
import { restorableOf } from '../../model/volume/restorable.js';
import { nextTestAt } from '../../model/volume/restore-tests.js';
import { nextSecond, type Span } from '../../model/volume/spans.js';
import { retentionText } from '../../model/volume/policy.js';
import { volumeRef } from '../../model/volume/refs.js';
import { standbyLag, standbyState } from '../../model/volume/standby-words.js';
import { wantsStandby } from '../../model/volume/standby.js';
import type { Task, Volume, VolumeOperation } from '../../proto/types.js';
import type { Operation, Place, Standby, VolumeCalls, VolumeDetail, VolumeSummary } from '../protocol/volumes.js';
import { asUser, type Context } from './context.js';
import type { State } from './mirror.js';
import { live, name, nothing, query, type Rows } from './row.js';

/**
 * Polls often, since the server's cached cluster state (the mirror) has no volumes, and so does not change when an
 * operation makes progress.
 */
export const OPERATION_PACE = { least: 500, most: 1_000 };

export const volumeRows: Rows<VolumeCalls> = {
  volumes: live(
    'view',
    nothing,
    async (_, { cluster, call, mirror }) => {
      const { volumes } = await cluster.listVolumes({}, call);
      return volumes.map(summarizer(volumes, mirror.state).summaryOf).sort((a, b) => naturalOrder(a.id, b.id));
    },
    { least: 1_000, most: 2_000 },
  ),
  volume: live('view', v.object({ name }), (asked, context) => detailOf(asked.name, context), OPERATION_PACE),
  'volume.backups': query('view', v.object({ id: name }), async (volume, context) => {
    const request = { ref: exactRef(volume), target: '', cluster_id: '' };
    const { repositories } = await context.cluster.listBackups(request, asUser(context));
    return {
      backups: repositories
        .flatMap(({ backups }) =>
          backups.map(({ id, time, kind, bytes, node, suspect }) => ({ id, time, kind, bytes, node, suspect })),
        )
        .reverse(),
      spans: repositories.flatMap(({ spans }) => spans.map(shownSpan)).reverse(),
      errors: repositories.flatMap(({ err }) => err || []),
    };
  }),
};

/** Returns functions that summarize volumes. The tasks are indexed once for all volumes. */
function summarizer(all: readonly Volume[], state: State) {
  const named = groupBy(all, (volume) => volume.name);
  const volumes = { byName: (wanted: string) => named.get(wanted) ?? [] };
  const uses = [...state.tasks.values()]
    .filter((task) => isWanted(task) && !isTerminal(task.status.state))
    .flatMap((task) => volumesUsedBy(task, { volumes }).map(({ id }) => ({ id, task })));
  const usesById = groupBy(uses, ({ id }) => id);
  // A volume's record also lists services that were removed, so those are filtered out.
  const existing = new Set([...state.services.values()].map(({ spec }) => spec.name));
  const tasksOf = ({ id }: Volume): Task[] => (usesById.get(id) ?? []).map(({ task }) => task);
  const summaryOf = (volume: Volume): VolumeSummary => {
    const services = new Set([...volume.services, ...tasksOf(volume).map(({ service_name }) => service_name)]);
    return {
      id: volume.id,
      home: volume.node_id === '' ? null : placeOf(volume.node_id, state),
      isMissing: volume.missing !== 'present',
      hasDriver: volume.has_driver,
      isInUse: volume.in_use,
      services: [...services].filter((service) => existing.has(service)).sort(naturalOrder),
      copies: volume.copies.map((copy) => ({
        ...placeOf(copy.node_id, state),
        state: copy.state,
        since: copy.since,
        setAsideAs: copy.name,
      })),
      operation: volume.operation && operationOf(volume.operation),
      hasBackups: volume.policy.backup !== null,
      lastBackupAt: volume.backup_status.last_good_at,
    };
  };
  return { tasksOf, summaryOf };
}

function placeOf(nodeId: string, state: State): Place {
  const node = state.nodes.get(nodeId);
  return { node: state.nameOfNode(nodeId), standing: !node ? 'removed' : node.status.state === 'down' ? 'down' : 'up' };
}

function standbyOf(volume: Volume, state: State): Standby {
  const { node_id = '', failovers = 0, switchovers = 0 } = volume.standby ?? {};
  const place = node_id === '' ? null : placeOf(node_id, state);
  return { place, state: standbyState(volume), lag: standbyLag(volume), failovers, switchovers };
}

function operationOf(operation: VolumeOperation): Operation {
  const { id, state, automatic, requested_at } = operation;
  return {
    id,
    kind: operationName(operation),
    state: operation.suspect ? 'suspect' : state,
    automatic,
    requestedAt: requested_at,
    text: state === 'running' ? operationDoing(operation) : operationResult(operation),
    share: shareOf(operation),
  };
}

export const shareOf = ({ progress }: Pick<VolumeOperation, 'progress'>): Operation['share'] =>
  progress && progress.total_bytes > 0 ? progress.bytes / progress.total_bytes : null;

/** Rounds the start up, since the web UI shows whole seconds, and `--at` must accept the first time shown. */
const shownSpan = ({ from, until }: Span): Span => ({ from: nextSecond(from), until });

export const timeOf = (time: number): string => (Number.isFinite(time) ? rfc3339(time) : '');

async function detailOf(ref: string, context: Context): Promise<VolumeDetail> {
  const { cluster, clock, mirror } = context;
  const call = asUser(context);
  const [{ volumes }, swarm] = await Promise.all([cluster.listVolumes({}, call), cluster.getCluster({}, call)]);
  // Try `ref` as an id first, since as a name it may resolve to another record.
  const volume = volumes.find(({ id }) => id === ref) ?? (await cluster.getVolume({ ref }, call));
  const { state } = mirror;
  const { summaryOf, tasksOf } = summarizer(volumes, state);
  const names = new Map([...state.nodes].map(([id, node]) => [id, nodeName(node)]));
  const { policy, backup_status: status } = volume;
  const { backup } = policy;
  const span = restorableOf(status);
  const next = backup?.schedule && volume.in_use ? nextTime(backup.schedule, clock.now()) : Infinity;
  return {
    ...summaryOf(volume),
    ref: volumeRef(volume, volumes, names),
    tasks: tasksOf(volume)
      .map((task) => ({ id: task.id, name: taskName(task) }))
      .sort((a, b) => naturalOrder(a.name, b.name)),
    onLoss: onLossOf(volume, swarm),
    policy: backup && {
      target: backup.target,
      method: backup.method,
      schedule: backup.schedule,
      keep: retentionText(backup.keep),
      nextAt: timeOf(next),
    },
    lastBackupBytes: status.last_bytes,
    suspectBackup: status.suspect && { at: status.suspect.began_at, bytes: status.suspect.bytes },
    checkedAt: status.checked_at,
    testedAt: status.tested_at,
    hasFailedTest: status.test_failure !== '',
    tests: backup?.test_schedule ? { schedule: backup.test_schedule, nextAt: timeOf(nextTestAt(volume)) } : null,
    log: status.archive && { span: span ? shownSpan(span) : null, receivedUntil: status.archive.received_until },
    standby: wantsStandby(volume) ? standbyOf(volume, state) : null,
    history: volume.history.map(operationOf).reverse(),
  };
}
