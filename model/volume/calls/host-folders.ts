/**
 * Calls from a manager to a node that copy a file or folder of the host into a staging volume on the same node. A
 * deploy uses them to convert a bind mount to a volume. The copy is made in incremental passes.
 */
import type { TransferRef } from './transfer.js';

export interface HostFolderCalls {
  /** `freeBytes` is what the disk with the engine's volumes can spare beyond its reserve. */
  'folder-measure': { request: { path: string }; result: { isFile: boolean; bytes: number; freeBytes: number } };
  /**
   * Copies what has changed since the previous pass. `TransferRef` names the volume and its staging volume. The first
   * pass creates the staging volume. The `last` pass verifies the copy, and throws FOLDER_IN_USE if the original is
   * still in use. For a single file, `file` is its name in the volume, and otherwise "".
   */
  'folder-copy': { request: TransferRef & { path: string; file: string; last: boolean }; result: object };
  /** Discards the state that is kept between passes. */
  'folder-close': { request: { volume: string }; result: object };
}
