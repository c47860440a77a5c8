/** Timeline entries for operations on volumes, and for backup targets. */
import { STACK_LABEL } from '../../../../model/labels.js';
import { isPromoting } from '../../../../model/volume/activity.js';
import { operationName } from '../../../../model/volume/operation-words.js';
import { isInSync, wantsStandby } from '../../../../model/volume/standby.js';
import { differences } from '../../../../model/words/differences.js';
import { hidden, message } from '../../../../model/words/rows.js';
import { sameMessage } from '../../../../proto/objects.js';
import type { BackupTarget, BackupTargetSpec, Volume, VolumeOperation } from '../../../../proto/types.js';
import type { StoreView } from '../../../store/types.js';
import { nodeNamed, type Context, type EventOf, type Told } from './told.js';

export function ofVolume(event: EventOf<'volume'>, { view }: Context): Told[] {
  const { action, object: now } = event;
  if (action === 'remove') return [];
  const [service = ''] = now.services;
  const common = {
    subject: { kind: 'volume', id: now.id, name: now.name },
    service,
    stack: view.services.byName(service)?.spec.labels[STACK_LABEL] ?? '',
    node: nodeNamed(view, now.node_id),
  };
  return storyOf(action === 'update' ? event.old : undefined, now, view).map((told) => ({ ...common, ...told }));
}

function storyOf(old: Volume | undefined, now: Volume, view: StoreView): Told[] {
  const factsOf = (operation: VolumeOperation): NonNullable<Told['facts']> => ({
    operation: operationName(operation),
    automatic: operation.automatic,
    to: nodeNamed(view, operation.node_id),
    message: operation.message,
  });
  const told: Told[] = [];
  if (old?.has_data && old.node_id !== '' && now.node_id !== '' && old.node_id !== now.node_id)
    told.push({
      type: 'volume.relocated',
      facts: { from: nodeNamed(view, old.node_id), to: nodeNamed(view, now.node_id) },
    });
  const ended = now.history.find(({ id }) => id === old?.operation?.id);
  // An operation that is part of a stack's backup or restore has the stack's entry instead.
  if (ended?.stack === '' && ended.state !== 'running')
    told.push({ type: `volume.${ended.state}`, facts: factsOf(ended) });
  if (now.operation?.stack === '' && now.operation.id !== old?.operation?.id)
    told.push({ type: 'volume.started', facts: factsOf(now.operation) });
  return old ? [...told, ...standbyStory(old, now, view)] : told;
}

function standbyStory(old: Volume, now: Volume, view: StoreView): Told[] {
  const factsOf = ({ standby }: Volume) => ({ standby: nodeNamed(view, standby?.node_id ?? '') });
  if (isInSync(old) === isInSync(now)) return [];
  if (isInSync(now)) return [{ type: 'volume.standby_in_sync', facts: factsOf(now) }];
  return wantsStandby(now) && !isPromoting(now) ? [{ type: 'volume.standby_lost', facts: factsOf(old) }] : [];
}

const target = message<BackupTargetSpec>({
  name: hidden,
  credentials: hidden,
  known_hosts: hidden,
  ca_certificate: hidden,
});

export function ofBackupTarget(event: EventOf<'backup_target'>): Told[] {
  const { action, object: now } = event;
  const subject = { kind: 'backup_target', id: now.id, name: now.spec.name };
  if (action === 'remove') return [{ subject, type: 'backup_target.removed' }];
  if (action === 'create')
    return [{ subject, type: 'backup_target.created', differences: differences(target, null, now.spec) }];
  if (sameMessage(event.old.spec, now.spec))
    return managersBackup(event.old, now).map((told) => ({ subject, ...told }));
  return [{ subject, type: 'backup_target.updated', differences: differences(target, event.old.spec, now.spec) }];
}

export function managersBackup({ managers_status: old }: BackupTarget, { managers_status: now }: BackupTarget): Told[] {
  if (now.last_good_at !== old.last_good_at) return [{ type: 'managers_backup.succeeded' }];
  const hasFailed = now.failure !== '' && (now.failure !== old.failure || now.last_turn !== old.last_turn);
  return hasFailed ? [{ type: 'managers_backup.failed', facts: { message: now.failure } }] : [];
}
