/**
 * The calls that only the backups and restores of host folders need. All throw HOST_FOLDER_UNUSABLE. A restore first
 * fills a staging volume (staging.ts), as for any volume.
 */

export interface FolderRestore {
  /** The name of the folder's record. */
  volume: string;
  staging: string;
  path: string;
  /** Whether the staging volume's only file takes the place of the path. */
  isFile: boolean;
  /** Leaves the path as it is, unless it is missing or empty. */
  keepsExisting: boolean;
}

export interface FolderBackupCalls {
  /** Checks that the path can be backed up. `file` is the name that a single file has in its backups, or else "". */
  'folder-check': { request: { path: string }; result: { file: string } };
  /** Brings the staged data to the file system of the path, so that `folder-adopt` need only rename it. */
  'folder-stage': { request: FolderRestore; result: object };
  /**
   * Replaces what is at the path. `setAside` is the path that then has the former data, or "". Throws IN_USE while a
   * running container can write there.
   */
  'folder-adopt': { request: FolderRestore; result: { setAside: string } };
}
