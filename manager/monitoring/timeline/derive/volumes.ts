/**
 * Derives entries of the cluster's event history (the timeline) for volumes: their operations (such as moves, backups
 * and restores), and the standby servers of PostgreSQL volumes. Also for backup targets, the storage that backups go
 * to. An entry's `facts` are its details.
 */
import { STACK_LABEL } from '../../../../model/labels.js';
import { isPromoting } from '../../../../model/volume/activity.js';
import { getBackupMethod } from '../../../../model/volume/methods/table.js';
import { getOperationName } from '../../../../model/volume/operation-text.js';
import { isRoutineBackup } from '../../../../model/volume/routine-backups.js';
import { isStandbyInSync, shouldHaveStandby } from '../../../../model/volume/standby.js';
import { diffSettings } from '../../../../model/words/differences.js';
import { hidden, message } from '../../../../model/words/formatters.js';
import { isSameMessage } from '../../../../proto/objects.js';
import type { BackupTarget, BackupTargetSpec, Volume, VolumeOperation } from '../../../../proto/types.js';
import type { StoreView } from '../../../store/types.js';
import {
  getNodeNameOrId,
  type DerivationContext,
  type StoreEventOfKind,
  type TimelineEntryDraft,
} from './entry-draft.js';

export function deriveVolumeEntries(
  event: StoreEventOfKind<'volume'>,
  { view }: DerivationContext,
): TimelineEntryDraft[] {
  const { action, object: current } = event;
  if (action === 'remove') return [];
  const [service = ''] = current.services;
  const common = {
    subject: { kind: 'volume', id: current.id, name: current.name },
    service,
    stack: view.services.byName(service)?.spec.labels[STACK_LABEL] ?? '',
    node: getNodeNameOrId(view, current.node_id),
  };
  return describeVolumeChange(action === 'update' ? event.old : undefined, current, view).map((draft) => ({
    ...common,
    ...draft,
  }));
}

/** Such a backup is an outage, so even a routine one gets its entries. */
export const backupStopsTasks = ({ policy }: Volume): boolean =>
  Boolean(policy.backup && getBackupMethod(policy.backup).stopsTasks);

function describeVolumeChange(old: Volume | undefined, current: Volume, view: StoreView): TimelineEntryDraft[] {
  const toFacts = (operation: VolumeOperation): NonNullable<TimelineEntryDraft['facts']> => ({
    operation: getOperationName(operation),
    automatic: operation.automatic,
    to: getNodeNameOrId(view, operation.node_id),
    message: operation.message,
  });
  const entries: TimelineEntryDraft[] = [];
  if (old?.has_data && old.node_id !== '' && current.node_id !== '' && old.node_id !== current.node_id)
    entries.push({
      type: 'volume.relocated',
      facts: { from: getNodeNameOrId(view, old.node_id), to: getNodeNameOrId(view, current.node_id) },
    });
  const ended = current.history.find(({ id }) => id === old?.operation?.id);
  // A part of a stack's operation gets no entry, since the stack gets one.
  const getsEntry = (operation: VolumeOperation): boolean =>
    operation.stack === '' && (backupStopsTasks(current) || !isRoutineBackup(operation, current.history));
  if (ended && ended.state !== 'running' && getsEntry(ended))
    entries.push({ type: `volume.${ended.state}`, facts: toFacts(ended) });
  if (current.operation && current.operation.id !== old?.operation?.id && getsEntry(current.operation))
    entries.push({ type: 'volume.started', facts: toFacts(current.operation) });
  return old ? [...entries, ...describeStandbyChange(old, current, view)] : entries;
}

/**
 * Returns the entry for a standby server that has become, or ceased to be, "in sync": known to have every confirmed
 * commit of its primary.
 */
function describeStandbyChange(old: Volume, current: Volume, view: StoreView): TimelineEntryDraft[] {
  const toFacts = ({ standby }: Volume) => ({ standby: getNodeNameOrId(view, standby?.node_id ?? '') });
  if (isStandbyInSync(old) === isStandbyInSync(current)) return [];
  if (isStandbyInSync(current)) return [{ type: 'volume.standby_in_sync', facts: toFacts(current) }];
  return shouldHaveStandby(current) && !isPromoting(current)
    ? [{ type: 'volume.standby_lost', facts: toFacts(old) }]
    : [];
}

/** The fields of a backup target whose values must not appear when the timeline shows what has changed. */
const targetDiffRules = message<BackupTargetSpec>({
  name: hidden,
  credentials: hidden,
  known_hosts: hidden,
  ca_certificate: hidden,
});

export function deriveBackupTargetEntries(event: StoreEventOfKind<'backup_target'>): TimelineEntryDraft[] {
  const { action, object: current } = event;
  const subject = { kind: 'backup_target', id: current.id, name: current.spec.name };
  if (action === 'remove') return [{ subject, type: 'backup_target.removed' }];
  if (action === 'create')
    return [{ subject, type: 'backup_target.created', differences: diffSettings(targetDiffRules, null, current.spec) }];
  if (isSameMessage(event.old.spec, current.spec))
    return describeManagersBackup(event.old, current).map((draft) => ({ subject, ...draft }));
  return [
    {
      subject,
      type: 'backup_target.updated',
      differences: diffSettings(targetDiffRules, event.old.spec, current.spec),
    },
  ];
}

/**
 * Returns the entry for a scheduled backup of the managers' own state, if one has just ended. `last_turn` identifies
 * the scheduled attempt.
 */
export function describeManagersBackup(
  { managers_status: old }: BackupTarget,
  { managers_status: current }: BackupTarget,
): TimelineEntryDraft[] {
  if (current.last_good_at !== old.last_good_at) return [{ type: 'managers_backup.succeeded' }];
  const hasFailed = current.failure !== '' && (current.failure !== old.failure || current.last_turn !== old.last_turn);
  return hasFailed ? [{ type: 'managers_backup.failed', facts: { message: current.failure } }] : [];
}
