/**
 * Serves the users' requests about removed stacks: recovering their objects for a rollback, and purging them. After a
 * stack is removed, the cluster keeps its revisions for a while, and a tombstone (a copy from which it can be
 * recreated) for each of its networks, secrets and configs. A running backup or restore of the stack may block these
 * requests, as it does a deploy.
 */
import type { Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import type { Random } from '../../../lib/random.js';
import { getStoredShares, withStackShares } from '../../../model/access/shares.js';
import { listUndoableRemovals } from '../../../model/revision/stack-history.js';
import { collectReferencedIds, withSuccessors } from '../../../model/revision/successors.js';
import { ensureStackOwnsNetwork } from '../../../model/stack/network-owner.js';
import { listMountedVolumes } from '../../../model/stack/own-volumes.js';
import { ensureStackAllows } from '../../../model/volume/arbiter.js';
import type { ObjectName } from '../../../proto/gen/swarm/v1/ObjectName.js';
import type { PurgeStackRequest } from '../../../proto/gen/swarm/v1/PurgeStackRequest.js';
import type { RecoverObjectsRequest } from '../../../proto/gen/swarm/v1/RecoverObjectsRequest.js';
import type { RecoverObjectsResponse } from '../../../proto/gen/swarm/v1/RecoverObjectsResponse.js';
import { isSameMessage } from '../../../proto/objects.js';
import { buildTombstoneRemoval, hasStack, listRemovedWithStack } from '../../rules/objects/tombstones.js';
import { buildVariablesRemoval } from '../../rules/objects/variables.js';
import { fieldError } from '../../rules/validate/errors.js';
import type { StoreView } from '../../store/kinds.js';
import { fitTransaction } from '../../store/transaction.js';
import type { Store, StoreChange } from '../../store/types.js';
import { RestoreObjectPlan } from '../backup-sets/plan-objects.js';
import { writeRevision } from '../deploys/revision.js';

interface Options {
  store: Store;
  clock: Clock;
  random: Random;
}

/**
 * Recreates the removed networks, secrets and configs that a revision needs, and writes their new ids into the stack's
 * history. Never changes an object that has taken one of their names, and is idempotent. Throws NETWORK_GOING (a
 * network is still being deleted), and the validation errors of the objects.
 */
export async function recoverObjects(
  { store, clock, random }: Options,
  { stack, revision }: RecoverObjectsRequest,
): Promise<RecoverObjectsResponse> {
  const target = store.view.stackRevisions.byStack(stack).find(({ number }) => number === revision);
  if (!target) throw fieldError('revision', revision, 'a revision that is kept');
  const ids = collectReferencedIds(target.services);
  const removed = listRemovedWithStack(store.view, stack).filter(({ id }) => ids.has(id));
  const objects = {
    networks: removed.flatMap(({ network }) => network ?? []),
    secrets: removed.flatMap(({ secret }) => secret ?? []),
    configs: removed.flatMap(({ config }) => config ?? []),
    variables: null,
  };
  /** Maps the id of each removed object to the object that takes its place. */
  let successors = new Map<string, ObjectName>();
  await writeAll(store, (view) => {
    ensureStackAllows(view.stackBackups.get(stack), 'deploy');
    for (const {
      spec: { name },
    } of objects.networks) {
      const existing = view.networks.byName(name);
      if (existing && !existing.pending_delete) ensureStackOwnsNetwork(existing, stack);
    }
    const plan = new RestoreObjectPlan({ view, now: clock.now(), newId: () => generateId(random) }, stack, objects);
    ({ successors } = plan);
    const revisionWrites = view.stackRevisions.byStack(stack).flatMap((stored) => {
      const next = {
        ...stored,
        services: stored.services.map((spec) => withSuccessors(spec, (id) => successors.get(id))),
      };
      return isSameMessage(stored, next) ? [] : writeRevision('update', next);
    });
    return [...plan.creations, ...revisionWrites];
  });
  return { successors: Object.fromEntries(successors) };
}

/**
 * Returns the volumes that a purge must spare, because a rollback of another removed stack would need them. Maps each
 * volume's name to that stack's name.
 */
export function listHeldVolumes(view: StoreView, purgedStack: string): Record<string, string> {
  return Object.fromEntries(
    listUndoableRemovals(view.stackRevisions)
      .filter(({ stack }) => stack !== purgedStack)
      .flatMap(({ stack, services }) => services.flatMap(listMountedVolumes).map(([name]) => [name, stack] as const)),
  );
}

/**
 * Deletes a removed stack's tombstones and revisions, and with `with_variables` also the variables that the cluster
 * stores for it. Throws STACK_NOT_REMOVED.
 */
export async function purgeStack(
  { store }: Options,
  { stack, dry_run, with_variables }: PurgeStackRequest,
): Promise<void> {
  if (stack === '') throw swarmError('MISSING_FIELD', { field: 'stack', expected: 'the name of a stack' });
  if (dry_run) return;
  await writeAll(store, (view) => {
    if (hasStack(view, stack)) throw swarmError('STACK_NOT_REMOVED', { stack });
    ensureStackAllows(view.stackBackups.get(stack), 'deploy');
    return [
      ...view.removedObjects.byStack(stack).map(buildTombstoneRemoval),
      ...view.stackRevisions.byStack(stack).map((revision) => writeRevision('remove', revision)),
      ...(with_variables ? buildVariablesRemoval(view, stack) : []),
      ...buildSharesRemoval(view, stack),
    ];
  });
}

/** A later stack of this name may be somebody else's. */
function buildSharesRemoval(view: StoreView, stack: string): StoreChange[] {
  const cluster = view.cluster();
  if (!cluster || getStoredShares(cluster, stack).length === 0) return [];
  return [{ action: 'update', kind: 'cluster', object: withStackShares(cluster, stack, []) }];
}

/** Commits changes in as many transactions as necessary, until none remain. */
async function writeAll(store: Store, listRemainingChanges: (view: StoreView) => StoreChange[]): Promise<void> {
  for (let remaining = Infinity; remaining > 0;)
    await store.update((view) => {
      const all = listRemainingChanges(view);
      const changes = fitTransaction(all);
      remaining = all.length - changes.length;
      return changes;
    });
}
