/** The calls that copy a file or folder of a host into a staging volume (staging.ts) of the same node, in passes. */
import type { Transfer } from './transfer.js';

export interface HostFolderCalls {
  /** `freeBytes`: on the disk with the engine's volumes. */
  'folder-measure': { request: { path: string }; result: { isFile: boolean; bytes: number; freeBytes: number } };
  /**
   * Copies what has changed since the pass before. The first one creates the staging volume. The `last` one verifies the
   * copy, and throws FOLDER_IN_USE unless the original is at rest. `file`: as in `ProjectMount`.
   */
  'folder-copy': { request: Transfer & { path: string; file: string; last: boolean }; result: object };
  /** Forgets the passes. */
  'folder-close': { request: { volume: string }; result: object };
}
