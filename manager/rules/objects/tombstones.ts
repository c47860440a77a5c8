/**
 * Decides which objects get a tombstone (a `RemovedObject` with a copy of the object) when a user removes them, so that
 * a rollback can bring their stack back. A stack's history is a list of revisions. One with `removal` records that a
 * user has removed the stack, at the store index `removal.index`. Pure.
 */
import { must } from '../../../lib/assert.js';
import { parseTime } from '../../../lib/clock.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { collectReferencedIds } from '../../../model/revision/successors.js';
import type { ObjectName } from '../../../proto/gen/swarm/v1/ObjectName.js';
import type { RemovedObjectInput } from '../../../proto/gen/swarm/v1/RemovedObject.js';
import { getCodec } from '../../../proto/messages.js';
import type { RemovedObject, Service, ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/kinds.js';
import type { StoreChange } from '../../store/types.js';

/** The removed object. `ran_well` says that a service had been running stably. */
type TombstoneContent = Partial<Pick<RemovedObject, 'service' | 'secret' | 'config' | 'network' | 'ran_well'>>;

/**
 * Returns the write that creates the removed object's tombstone, to be committed with the removal. Returns nothing if
 * the object needs no tombstone.
 */
export function buildTombstoneWrites(view: StoreView, content: TombstoneContent): StoreChange[] {
  const { id, spec } = must(content.service ?? content.secret ?? content.config ?? content.network, 'a removed object');
  const stack = spec.labels[STACK_LABEL];
  if (!stack || view.removedObjects.get(id)) return [];
  // Lists the secrets, configs and networks that need a tombstone. While the stack still has services, these are only
  // the ones that its removed services use. Those of earlier revisions are not kept then, since a secret that is
  // removed from a running stack may have leaked.
  const listNeededIds = (): Set<string> =>
    hasStack(view, stack) ? collectReferencedIds(listRemovedSpecs(view, stack)) : listIdsNeededForUndo(view, stack);
  if (!content.service && !listNeededIds().has(id)) return [];
  const object = getCodec<RemovedObjectInput, RemovedObject>('RemovedObject').canonical({
    id,
    version: {},
    stack,
    ...content,
  });
  return [{ action: 'create', kind: 'removed_object', object }];
}

export const hasStack = (view: StoreView, stack: string): boolean => [...view.services.byStack(stack)].length > 0;

/** Returns the tombstones of removed services that no stack revision records yet. */
export function listUnrecordedRemovals(view: StoreView, stack: string): (RemovedObject & { service: Service })[] {
  const lastRemovalIndex = view.stackRevisions.byStack(stack).findLast(({ removal }) => removal)?.removal?.index ?? 0;
  return view.removedObjects
    .byStack(stack)
    .flatMap(({ service, ...rest }) => (service && rest.version.index > lastRemovalIndex ? { ...rest, service } : []));
}

const listRemovedSpecs = (view: StoreView, stack: string): ServiceSpec[] =>
  listUnrecordedRemovals(view, stack).map(({ service }) => service.spec);

/** Returns the ids of the networks, secrets and configs that the undo of a removal may need. */
export function listIdsNeededForUndo(view: StoreView, stack: string): Set<string> {
  const [history, specs] = [view.stackRevisions.byStack(stack), listRemovedSpecs(view, stack)];
  const revisions = specs.length > 0 ? history : history.slice(0, history.findLastIndex(({ removal }) => removal) + 1);
  return collectReferencedIds([...specs, ...revisions.flatMap(({ services }) => services)]);
}

/**
 * Returns the tombstones of the stack's last removal. Leaves out objects that were removed from a stack that kept
 * running.
 */
export function listRemovedWithStack(view: StoreView, stack: string): RemovedObject[] {
  const history = view.stackRevisions.byStack(stack);
  const removalIndex = history.findLastIndex(({ removal }) => removal);
  if (removalIndex < 0) return [];
  const next = history[removalIndex + 1];
  return view.removedObjects
    .byStack(stack)
    .filter(({ created_at }) => !next || parseTime(created_at) <= parseTime(next.created_at));
}

export const listRecoverableObjects = (view: StoreView, stack: string): ObjectName[] =>
  (['network', 'secret', 'config'] as const).flatMap((kind) =>
    listRemovedWithStack(view, stack).flatMap(({ id, [kind]: object }) =>
      object ? { kind, id, name: object.spec.name } : [],
    ),
  );

export const buildTombstoneRemoval = (object: RemovedObject): StoreChange => ({
  action: 'remove',
  kind: 'removed_object',
  object,
});
