/**
 * Derives entries of the cluster's event history (the timeline) for secrets and configs (together called "payloads"),
 * for the variables that the cluster stores for a stack, and for networks. For secrets and configs, only names and
 * labels are recorded, not even a digest of their data.
 */
import { STACK_LABEL } from '../../../../model/labels.js';
import { parseVariableSecretName } from '../../../../model/variables/names.js';
import { diffSettings, diffNewNetwork } from '../../../../model/words/differences.js';
import { at, mapping, type SettingFormatter } from '../../../../model/words/formatters.js';
import type { Config, Network, Secret } from '../../../../proto/types.js';
import type { StoreView } from '../../../store/kinds.js';
import { isPayloadListed, isPayloadRemoved } from '../../../store/references.js';
import type { StoreEvent } from '../../../store/types.js';
import type { StoreEventOfKind, TimelineEntryDraft } from './entry-draft.js';

type SecretOrConfigEvent = StoreEventOfKind<'secret' | 'config'>;

/** Compares the labels key by key, except for the label with the stack's name. */
const labelDiffRules = at('labels', mapping(STACK_LABEL));

const getSubjectFields = (
  kind: string,
  { id, spec }: Secret | Config | Network,
): Pick<TimelineEntryDraft, 'subject' | 'stack'> => ({
  subject: { kind, id, name: spec.name },
  stack: spec.labels[STACK_LABEL] ?? '',
});

/**
 * Returns the event as users see it. A removed secret or config may stay in the store for a while, and can be
 * recovered. Users see a removal when they ask for it, and a creation when it is recovered.
 */
export function toUserVisibleEvent(
  event: SecretOrConfigEvent,
): { action: StoreEvent['action']; object: Secret | Config } | undefined {
  const { action, object } = event;
  if (action !== 'update') return isPayloadListed(object) ? event : undefined;
  if (isPayloadRemoved(event.old)) return isPayloadRemoved(object) ? undefined : { action: 'create', object };
  return isPayloadRemoved(object) ? { action: 'remove', object: event.old } : event;
}

export function deriveSecretOrConfigEntries(event: SecretOrConfigEvent): TimelineEntryDraft[] {
  const { kind } = event;
  const visible = toUserVisibleEvent(event);
  if (!visible) return [];
  const { action, object } = visible;
  if (action === 'remove') return [{ ...getSubjectFields(kind, object), type: `${kind}.removed` }];
  const old = action === 'update' && event.action === 'update' ? event.old.spec.labels : null;
  const changed = diffSettings(labelDiffRules, old, object.spec.labels);
  if (old && changed.length === 0) return [];
  return [
    { ...getSubjectFields(kind, object), type: old ? `${kind}.updated` : `${kind}.created`, differences: changed },
  ];
}

/**
 * Records which versions of a stack's variables have changed, and never a value. A `variable_set` holds all stored
 * variables of one stack, and its id is the stack's name. Each version of a variable is stored as a secret.
 */
export function deriveVariableEntries(event: StoreEventOfKind<'variable_set'>, view: StoreView): TimelineEntryDraft[] {
  const { action, object } = event;
  const versions: SettingFormatter<string[]> = (ids) =>
    ids
      .flatMap((id) => parseVariableSecretName(view.secrets.get(id)?.spec.name ?? '') ?? [])
      .map(({ name, version }) => ({ path: ['stored', name], text: `version ${version}` }));
  const old = action === 'update' ? event.old.secret_ids : action === 'remove' ? object.secret_ids : [];
  const changed = diffSettings(versions, old, action === 'remove' ? [] : object.secret_ids);
  const subject = { kind: 'variables', id: object.id, name: object.id };
  return changed.length === 0 ? [] : [{ type: 'variables.updated', subject, stack: object.id, differences: changed }];
}

/**
 * A removed network stays in the cluster store (`pending_delete`) until its last task has ended, so the entry is made
 * when the removal is requested. There are no entries for updates, since a network's specification never changes.
 */
export function deriveNetworkEntries(event: StoreEventOfKind<'network'>): TimelineEntryDraft[] {
  const { action, object } = event;
  const common = getSubjectFields('network', object);
  if (action === 'create') return [{ ...common, type: 'network.created', differences: diffNewNetwork(object.spec) }];
  const isRemovalRequested =
    action === 'remove' ? !object.pending_delete : object.pending_delete && !event.old.pending_delete;
  return isRemovalRequested ? [{ ...common, type: 'network.removed' }] : [];
}
