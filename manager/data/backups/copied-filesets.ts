/** The filesets in a worker copy. They are outside the store, and no task with project files starts without them. */
import { createHmac } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { hasCode } from '../../../lib/errors.js';
import { isMissingFile } from '../../../lib/files.js';
import type { BufferList } from '../../../lib/pieces.js';
import { openPieces, sealPieces } from '../../../lib/seal.js';
import type { FilesetRef } from '../../../proto/gen/swarm/v1/FilesetRef.js';
import { getFilesetKey, type FilesetStore } from '../filesets/fileset-store.js';
import { listNeededFilesets } from '../filesets/needed.js';
import type { StoreView } from '../../store/types.js';

const SEAL_CONTEXT = 'swarm-ts fileset';

/** Returns the needed filesets by their file names, which hide their digests, and change with the key. */
export const mapCopiedFilesets = (view: StoreView, key: Uint8Array): Map<string, FilesetRef> =>
  new Map(
    listNeededFilesets(view).map((fileset) => [
      createHmac('sha256', key).update(getFilesetKey(fileset)).digest('hex'),
      fileset,
    ]),
  );

/** Returns undefined if this manager lacks the fileset. */
export async function sealFileset(
  filesets: Pick<FilesetStore, 'openPacked'>,
  fileset: FilesetRef,
  key: Uint8Array,
): Promise<BufferList | undefined> {
  try {
    return await sealPieces(key, SEAL_CONTEXT, await Array.fromAsync((await filesets.openPacked(fileset)).content));
  } catch (error) {
    if (hasCode(error, 'FILESET_MISSING')) return undefined;
    throw error;
  }
}

/** Stores those that the copy in `folder` has intact. The tasks of any other say that a deploy brings it back. */
export async function restoreFilesets(
  view: StoreView,
  key: Uint8Array,
  folder: string,
  filesets: Pick<FilesetStore, 'save'>,
): Promise<void> {
  for (const [name, fileset] of mapCopiedFilesets(view, key)) {
    const sealed = await readFile(join(folder, name)).catch((error: unknown) => {
      if (!isMissingFile(error)) throw error;
    });
    const packed = sealed && (await openPieces(key, SEAL_CONTEXT, sealed));
    if (packed) await filesets.save(fileset, Readable.from(packed));
  }
}
