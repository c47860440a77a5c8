/** Asks a holder what it has, and brings its records in line with the answer. */
import { formatRfc3339 } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import { runWithTimeout } from '../../../../lib/timeout.js';
import type { BackupBudget } from '../../../../model/volume/calls/holder.js';
import { isUnknownRepository } from '../../../../model/volume/held.js';
import { makeHeldRepository } from '../../../../proto/stack-backup-objects.js';
import { fitTransaction } from '../../../store/transaction.js';
import type { StoreChange } from '../../../store/types.js';
import { planAdoption } from './adoption.js';
import { identifyFolders } from './identify.js';
import type { HolderCaller } from './list.js';
import { buildRecordWrites, NO_SUBJECT, toAbsent } from './records.js';

/** A size that has changed by less is not worth a write. */
const SIZE_TOLERANCE = 0.05;

/** Throws the errors of the call. */
export async function measureHolder(caller: HolderCaller, nodeId: string): Promise<BackupBudget> {
  const { store, callNode, clock, signal } = caller;
  // A repository that is created during the call is not lost, and one that is removed during it is not unknown.
  const before = store.view.heldRepositories.byNode(nodeId);
  const { repositories, budget } = await runWithTimeout(clock, { ms: limits.holder_answer_ms, signal }, (timeout) =>
    callNode(nodeId, 'holder-measure', {}, { signal: timeout }),
  );
  const sizes = new Map(repositories.map(({ id, bytes }) => [id, bytes]));
  for (const { id } of before.filter(
    (record) => (record.is_created || isUnknownRepository(record)) && !sizes.has(record.id),
  ))
    await store.update((view) => {
      const record = view.heldRepositories.get(id);
      return record?.node_id === nodeId ? buildRecordWrites(view, record, toAbsent(record, clock.now())) : [];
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
  return budget;
}
