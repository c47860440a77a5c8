/**
 * Converts between the tables of the cluster store and an encoded `StoreSnapshot`, a part of about `CODING_BYTES` at a
 * time. Protobuf allows that: concatenated messages decode as one message, with their repeated fields joined.
 */
import { nextTurn } from '../../lib/clock.js';
import { CODING_BYTES, type BufferList } from '../../lib/pieces.js';
import type { StoreSnapshot, StoreSnapshotInput } from '../../proto/gen/swarm/v1/StoreSnapshot.js';
import { splitMessage } from '../../proto/message-parts.js';
import { getCodec } from '../../proto/messages.js';
import { isSameMessage } from '../../proto/objects.js';
import type { Task } from '../../proto/types.js';
import { toFrozenCopy } from './frozen.js';
import { createEmptyTables, OBJECT_KINDS, getTable, type StoreTables, type StoreKind } from './kinds.js';
import type { ObjectOf, StoreView } from './types.js';

const snapshotCodec = getCodec<StoreSnapshotInput, StoreSnapshot>('StoreSnapshot');

const getSnapshotField = (kind: StoreKind) =>
  (kind === 'held_repository' ? 'held_repositories' : (`${kind}s` as const)) satisfies keyof StoreSnapshot;

/** Captures the current state, which costs a reference to each object. The pieces are encoded when they are read. */
export function createSnapshot(view: StoreView): Iterable<Uint8Array> {
  return encodePieces(
    view.index,
    OBJECT_KINDS.map((kind) => ({ field: getSnapshotField(kind), objects: [...getTable(view, kind).values()] })),
  );
}

function* encodePieces(
  index: number,
  lists: readonly { field: keyof StoreSnapshot; objects: readonly object[] }[],
): Generator<Uint8Array, void> {
  const parts = [snapshotCodec.encode({ index })];
  let bytes = 0;
  for (const { field, objects } of lists) {
    for (const object of objects) {
      const part = snapshotCodec.encode({ [field]: [object] });
      parts.push(part);
      bytes += part.length;
      if (bytes < CODING_BYTES) continue;
      bytes = 0;
      yield Buffer.concat(parts.splice(0));
    }
  }
  yield Buffer.concat(parts);
}

/** Returns new tables with the content of a snapshot. Rejects if it cannot be read. */
export async function decodeSnapshot(snapshot: BufferList): Promise<StoreTables> {
  const tables = createEmptyTables();
  for (const part of splitMessage(snapshot, CODING_BYTES)) {
    const stored = snapshotCodec.decode(part);
    tables.index ||= stored.index;
    for (const kind of OBJECT_KINDS) {
      // The cast is safe, because only objects with all their fields are ever stored (proto/objects.ts).
      for (const object of stored[getSnapshotField(kind)] as ObjectOf[StoreKind][])
        tables
          .getWritableTable(kind)
          .put(toFrozenCopy(kind === 'task' ? withSharedSpec(object as Task, tables) : object));
    }
    if (part.length >= CODING_BYTES) await nextTurn();
  }
  return tables;
}

/**
 * Lets the task share its service's spec object if both are equal, to save memory. A snapshot has a separate copy in
 * each task. The service is already loaded, since a snapshot lists services before tasks.
 */
function withSharedSpec(task: Task, view: StoreView): Task {
  const service = view.services.get(task.service_id);
  const hasSameSpec =
    service?.spec_version.index === task.spec_version.index && isSameMessage(service.spec.task_template, task.spec);
  return hasSameSpec ? Object.assign(task, { spec: service.spec.task_template }) : task;
}
