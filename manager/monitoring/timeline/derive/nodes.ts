/** Timeline entries for nodes. */
import { STACK_LABEL } from '../../../../model/labels.js';
import { nodeReason } from '../../../../model/reasons.js';
import { isTerminal } from '../../../../model/task/state.js';
import { differences } from '../../../../model/words/differences.js';
import { at, mapping, message } from '../../../../model/words/rows.js';
import type { Node } from '../../../../proto/types.js';
import { nameOf } from '../../../rules/objects/levels.js';
import type { StoreView } from '../../../store/types.js';
import type { Context, EventOf, Told } from './told.js';

export function ofNode(event: EventOf<'node'>, { view }: Context): Told[] {
  const { id } = event.object;
  const name = nameOf(event.object);
  return storyOf(event).map((told) => ({
    ...told,
    subject: { kind: 'node', id, name },
    node: name,
    ...(touchesTasks(told) && { affected: namesOn(view, id) }),
  }));
}

const touchesTasks = ({ type, facts }: Told): boolean =>
  ['node.down', 'node.back', 'node.removed'].includes(type) ||
  (type === 'node.availability' && facts?.['to'] === 'drain');

/**
 * Returns the services and stacks with tasks on the node. Tasks that were lost while the node was down (`unheard`)
 * count too, so that its return shows in their services' timelines.
 */
function namesOn(view: StoreView, id: string): string[] {
  const tasks = [...view.tasks.byNode(id)].filter(({ status }) => status.unheard || !isTerminal(status.state));
  const names = tasks.flatMap(({ service_name, service_labels }) => [service_name, service_labels[STACK_LABEL] ?? []]);
  return [...new Set(names.flat())].sort();
}

function storyOf(event: EventOf<'node'>): Told[] {
  const { action, object: now } = event;
  if (action === 'remove') return [{ type: 'node.removed' }];
  // A node has no name until its agent has reported.
  const hasJoined = now.description !== null && (action === 'create' || event.old.description === null);
  if (hasJoined) return [{ type: 'node.joined', facts: { role: now.spec.role } }];
  if (action === 'create') return [];
  const { old } = event;
  const choices = (['availability', 'role'] as const)
    .filter((field) => old.spec[field] !== now.spec[field])
    .map((field): Told => ({ type: `node.${field}`, facts: { from: old.spec[field], to: now.spec[field] } }));
  const changed = differences(settings, settingsOf(old), settingsOf(now));
  const update: Told[] = changed.length > 0 ? [{ type: 'node.updated', differences: changed }] : [];
  return [...presence(old, now), ...choices, ...update, ...reachability(old, now)];
}

const settingsOf = ({ spec: { name, labels }, description }: Node) => ({
  name,
  labels,
  hostname: description?.hostname,
  version: description?.swarm_version,
  engine_version: description?.engine.engine_version,
});
const settings = message<ReturnType<typeof settingsOf>>({ labels: at('labels', mapping()) });

function presence({ status: old }: Node, { status: now }: Node): Told[] {
  if (old.state === now.state) return [];
  if (now.state === 'down')
    return [{ type: 'node.down', facts: { message: now.message, reason: nodeReason(now), left: now.has_left } }];
  return old.state === 'down' ? [{ type: 'node.back', facts: { down_since: old.down_since } }] : [];
}

function reachability({ manager_status: old }: Node, { manager_status: now, description }: Node): Told[] {
  if (!old || !now || old.reachability === now.reachability) return [];
  if (now.reachability === 'unreachable')
    return [{ type: 'manager.unreachable', facts: { message: description?.notice ?? '' } }];
  return old.reachability === 'unreachable' ? [{ type: 'manager.reachable' }] : [];
}
