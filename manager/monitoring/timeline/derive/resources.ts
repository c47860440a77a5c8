/**
 * Timeline entries for secrets and configs (payloads), stored variables and networks. For payloads, only names and
 * labels are recorded, not even a digest of their data.
 */
import { STACK_LABEL } from '../../../../model/labels.js';
import { valueNameOf } from '../../../../model/variables/names.js';
import { differences, networkDifferences } from '../../../../model/words/differences.js';
import { at, mapping, type Row } from '../../../../model/words/rows.js';
import type { Config, Network, Secret } from '../../../../proto/types.js';
import type { StoreView } from '../../../store/kinds.js';
import { isListed, isRemoved } from '../../../store/references.js';
import type { StoreEvent } from '../../../store/types.js';
import type { EventOf, Told } from './told.js';

type PayloadEvent = EventOf<'secret' | 'config'>;

const labels = at('labels', mapping(STACK_LABEL));

const about = (kind: string, { id, spec }: Secret | Config | Network): Pick<Told, 'subject' | 'stack'> => ({
  subject: { kind, id, name: spec.name },
  stack: spec.labels[STACK_LABEL] ?? '',
});

/** A removal counts from when the user asked for it, although the data may be kept for a while. */
export function asUsersSee(event: PayloadEvent): { action: StoreEvent['action']; object: Secret | Config } | undefined {
  const { action, object } = event;
  if (action !== 'update') return isListed(object) ? event : undefined;
  if (isRemoved(event.old)) return isRemoved(object) ? undefined : { action: 'create', object };
  return isRemoved(object) ? { action: 'remove', object: event.old } : event;
}

export function ofPayload(event: PayloadEvent): Told[] {
  const { kind } = event;
  const seen = asUsersSee(event);
  if (!seen) return [];
  const { action, object } = seen;
  if (action === 'remove') return [{ ...about(kind, object), type: `${kind}.removed` }];
  const old = action === 'update' && event.action === 'update' ? event.old.spec.labels : null;
  const changed = differences(labels, old, object.spec.labels);
  if (old && changed.length === 0) return [];
  return [{ ...about(kind, object), type: old ? `${kind}.updated` : `${kind}.created`, differences: changed }];
}

/** Records the versions of the variables, and never a value. */
export function ofVariables(event: EventOf<'variable_set'>, view: StoreView): Told[] {
  const { action, object } = event;
  const versions: Row<string[]> = (ids) =>
    ids
      .flatMap((id) => valueNameOf(view.secrets.get(id)?.spec.name ?? '') ?? [])
      .map(({ name, version }) => ({ path: ['stored', name], text: `version ${version}` }));
  const old = action === 'update' ? event.old.secret_ids : action === 'remove' ? object.secret_ids : [];
  const changed = differences(versions, old, action === 'remove' ? [] : object.secret_ids);
  const subject = { kind: 'variables', id: object.id, name: object.id };
  return changed.length === 0 ? [] : [{ type: 'variables.updated', subject, stack: object.id, differences: changed }];
}

/** A network that is removed stays until its last task has ended. Its specification never changes. */
export function ofNetwork(event: EventOf<'network'>): Told[] {
  const { action, object } = event;
  const common = about('network', object);
  if (action === 'create')
    return [{ ...common, type: 'network.created', differences: networkDifferences(object.spec) }];
  const isAsked = action === 'remove' ? !object.pending_delete : object.pending_delete && !event.old.pending_delete;
  return isAsked ? [{ ...common, type: 'network.removed' }] : [];
}
