/**
 * Derives entries of the cluster's event history (the timeline) from changes of nodes. An entry's `facts` are its
 * details, and `affected` lists the services and stacks in whose history it also appears.
 */
import { STACK_LABEL } from '../../../../model/labels.js';
import { getNodeReason } from '../../../../model/reasons.js';
import { isTerminal } from '../../../../model/task/state.js';
import { diffSettings } from '../../../../model/words/differences.js';
import { at, mapping, message } from '../../../../model/words/formatters.js';
import type { Node } from '../../../../proto/types.js';
import { getNodeDisplayName } from '../../../rules/objects/levels.js';
import type { StoreView } from '../../../store/types.js';
import type { DerivationContext, StoreEventOfKind, TimelineEntryDraft } from './entry-draft.js';

export function deriveNodeEntries(event: StoreEventOfKind<'node'>, { view }: DerivationContext): TimelineEntryDraft[] {
  const { id } = event.object;
  const name = getNodeDisplayName(event.object);
  return describeNodeChange(event).map((draft) => ({
    ...draft,
    subject: { kind: 'node', id, name },
    node: name,
    ...(affectsTasks(draft) && { affected: listAffectedNames(view, id) }),
  }));
}

const affectsTasks = ({ type, facts }: TimelineEntryDraft): boolean =>
  ['node.down', 'node.back', 'node.removed'].includes(type) ||
  (type === 'node.availability' && facts?.['to'] === 'drain');

/**
 * Returns the services and stacks with tasks on the node. Tasks that were lost while the node was down (`unheard`)
 * count too, so that its return shows in their services' timelines.
 */
function listAffectedNames(view: StoreView, id: string): string[] {
  const tasks = [...view.tasks.byNode(id)].filter(({ status }) => status.unheard || !isTerminal(status.state));
  const names = tasks.flatMap(({ service_name, service_labels }) => [service_name, service_labels[STACK_LABEL] ?? []]);
  return [...new Set(names.flat())].sort();
}

function describeNodeChange(event: StoreEventOfKind<'node'>): TimelineEntryDraft[] {
  const { action, object: current } = event;
  if (action === 'remove') return [{ type: 'node.removed' }];
  // A node has no name until its agent has reported.
  const hasJoined = current.description !== null && (action === 'create' || event.old.description === null);
  if (hasJoined) return [{ type: 'node.joined', facts: { role: current.spec.role } }];
  if (action === 'create') return [];
  const { old } = event;
  const specChanges = (['availability', 'role'] as const)
    .filter((field) => old.spec[field] !== current.spec[field])
    .map((field): TimelineEntryDraft => ({
      type: `node.${field}`,
      facts: { from: old.spec[field], to: current.spec[field] },
    }));
  const changed = diffSettings(settingsDiffRules, getSettings(old), getSettings(current));
  const update: TimelineEntryDraft[] = changed.length > 0 ? [{ type: 'node.updated', differences: changed }] : [];
  return [...describeStateChange(old, current), ...specChanges, ...update, ...describeReachabilityChange(old, current)];
}

const getSettings = ({ spec: { name, labels }, description }: Node) => ({
  name,
  labels,
  hostname: description?.hostname,
  version: description?.swarm_version,
  engine_version: description?.engine.engine_version,
});
/** Tells `diffSettings` how to compare the settings: `labels` key by key. */
const settingsDiffRules = message<ReturnType<typeof getSettings>>({ labels: at('labels', mapping()) });

function describeStateChange({ status: old }: Node, { status: current }: Node): TimelineEntryDraft[] {
  if (old.state === current.state) return [];
  if (current.state === 'down')
    return [
      {
        type: 'node.down',
        facts: { message: current.message, reason: getNodeReason(current), left: current.has_left },
      },
    ];
  return old.state === 'down' ? [{ type: 'node.back', facts: { down_since: old.down_since } }] : [];
}

function describeReachabilityChange(
  { manager_status: old }: Node,
  { manager_status: current, description }: Node,
): TimelineEntryDraft[] {
  if (!old || !current || old.reachability === current.reachability) return [];
  if (current.reachability === 'unreachable')
    return [{ type: 'manager.unreachable', facts: { message: description?.notice ?? '' } }];
  return old.reachability === 'unreachable' ? [{ type: 'manager.reachable' }] : [];
}
