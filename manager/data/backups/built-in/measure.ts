/** Asks a holder what it has, and brings its records in line with the answer. */
import { formatRfc3339, type Millis } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import { runWithTimeout } from '../../../../lib/timeout.js';
import type { NodeCallResult } from '../../../../model/volume/calls/calls.js';
import { isUnknownRepository } from '../../../../model/volume/held.js';
import { makeHeldRepository } from '../../../../proto/stack-backup-objects.js';
import { formatNodeName } from '../../../rules/volumes/find.js';
import { fitTransaction } from '../../../store/transaction.js';
import type { StoreChange, StoreView } from '../../../store/types.js';
import { planAdoption } from './adoption.js';
import { identifyFolders } from './identify.js';
import type { HolderCaller } from './list.js';
import { buildRecordWrites, hasLastGoodBackup, NO_SUBJECT, toAbsent, toDiscarded } from './records.js';
import { buildSkip } from './skips.js';
import { listEvictable } from './upkeep.js';

/** A size that has changed by less is not worth a write. */
const SIZE_TOLERANCE = 0.05;

/** Also tells the holder what it may evict. Throws the errors of the call. */
export async function measureHolder(caller: HolderCaller, nodeId: string): Promise<NodeCallResult<'holder-measure'>> {
  const { store, callNode, clock, signal } = caller;
  // A repository that is created during the call is not lost, and one that is removed during it is not unknown.
  const before = store.view.heldRepositories.byNode(nodeId);
  const answer = await runWithTimeout(clock, { ms: limits.holder_answer_ms, signal }, (timeout) =>
    callNode(nodeId, 'holder-measure', { evictable: listEvictable(store.view, nodeId) }, { signal: timeout }),
  );
  const { repositories, evicted = [] } = answer;
  for (const id of evicted) {
    await store.update((view) => buildEvictionWrites(view, { id, nodeId, now: clock.now() }));
    await callNode(nodeId, 'holder-remove', { id }, { signal });
  }
  const sizes = new Map(repositories.filter(({ id }) => !evicted.includes(id)).map(({ id, bytes }) => [id, bytes]));
  for (const { id } of before.filter(
    (record) => (record.is_created || isUnknownRepository(record)) && !sizes.has(record.id),
  ))
    await store.update((view) => {
      const record = view.heldRepositories.get(id);
      return record?.node_id === nodeId && !evicted.includes(id)
        ? buildRecordWrites(view, record, toAbsent(record, clock.now()))
        : [];
    });
  for (const id of sizes.keys()) {
    const plan = (): StoreChange[] => planAdoption(store.view, nodeId, id, clock.now());
    if (plan().length > 0) await store.update(plan);
  }
  await store.update((view) => {
    const resized = view.heldRepositories.byNode(nodeId).flatMap((record): StoreChange[] => {
      const bytes = sizes.get(record.id) ?? record.bytes;
      const isSame = Math.abs(bytes - record.bytes) <= SIZE_TOLERANCE * record.bytes;
      return isSame ? [] : [{ action: 'update', kind: 'held_repository', object: { ...record, bytes } }];
    });
    // Restored managers do not know the latest folders.
    const known = view.heldRepositories.byNode(nodeId).filter(({ volume_id }) => volume_id === NO_SUBJECT).length;
    const unknown = [...sizes]
      .filter(
        ([id]) => /^[a-z\d]{1,64}$/i.test(id) && !view.heldRepositories.get(id) && !before.some((old) => old.id === id),
      )
      .slice(0, Math.max(0, limits.holder_unknown_max - known))
      .map(([id, bytes]): StoreChange => {
        const object = makeHeldRepository({ id, bytes, node_id: nodeId, retired_at: formatRfc3339(clock.now()) });
        return { action: 'create', kind: 'held_repository', object };
      });
    return fitTransaction([...resized, ...unknown]);
  });
  await identifyFolders(caller, nodeId);
  return answer;
}

/** A volume that has lost its last good backup is skipped, which raises an alert unless an earlier one is left. */
function buildEvictionWrites(
  view: StoreView,
  { id, nodeId, now }: { id: string; nodeId: string; now: Millis },
): StoreChange[] {
  const record = view.heldRepositories.get(id);
  if (!record || record.node_id !== nodeId) return [];
  const status = hasLastGoodBackup(view, record) ? view.volumes.get(record.volume_id)?.backup_status : undefined;
  const message = `its backups were removed, since the disk of ${formatNodeName(view, nodeId)} was almost full. Free space there, add a node, or give the stack a backup target`;
  const patch = status && { skip: buildSkip(status, { cause: 'no_room', message }, now) };
  return buildRecordWrites(view, record, toDiscarded(record), patch);
}
