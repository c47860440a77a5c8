/**
 * The interface through which a deploy reads the local files and folders that the services of a Compose project mount,
 * in order to upload them. Paths are relative to the project's folder, such as "./conf".
 */
import type { EncryptedFile } from '../encrypted-files.js';

export interface ProjectReader {
  exists(path: string): boolean;
  /**
   * Also works for a path that the ignore rules exclude. Undefined: the path is missing, or this user cannot see it.
   */
  isFile(path: string): boolean | undefined;
  /**
   * Lists a mounted file or folder. `excluded`: subpaths to skip, since their content is mounted from elsewhere. Throws
   * PROJECT_LINK_LEAVES and FILE_UNREADABLE.
   */
  list(
    path: string,
    options: { isWritable: boolean; excluded: readonly string[] },
  ): MountListing | 'missing' | 'ignored';
}

/**
 * How the ignore rules treat a path:
 * - `tracked`: an ordinary file.
 * - `private`: an env file, or a file that git ignores, so that other checkouts lack it.
 * - `left out`: not uploaded, because `.swarmignore` lists it or it is local data.
 * - `included`: `.swarmignore` names it with "!".
 */
export type FileTracking = 'tracked' | 'private' | 'left out' | 'included';

export interface MountListing {
  /** The name of the mounted path if it is a file, and "" for a folder. */
  file: string;
  /** Whether the mount contains more than empty folders and placeholders such as ".gitkeep". */
  hasFiles: boolean;
  /** Data that local programs, such as databases, keep in a writable mount. It is never uploaded. */
  localData: { path: string; what: string }[];
  /** Paths of sockets, pipes and devices, which cannot be uploaded. */
  special: string[];
  /** Classifies a path within the folder. The path need not exist. */
  getTracking(path: string, isFolder: boolean): FileTracking;
  /** Reads the files. Throws PROJECT_FILES_TOO_LARGE. */
  read(): LocalFileset;
}

/** One mounted file or folder, ready for upload. `digest` is that of its manifest. */
export interface LocalFileset {
  digest: string;
  /** The text of the manifest, which lists the files. */
  manifest: string;
  /**
   * Set if `pack` yields only some of the files, and the managers add the others from an earlier deploy. `packed` and
   * `deployed` are the digests of these two parts.
   */
  parts?: { packed: string; deployed: string };
  /** The files that git-crypt or SOPS has encrypted, by their absolute paths. */
  encrypted?: readonly EncryptedFile[];
  /** Yields the archive to upload. Throws PROJECT_FILE_CHANGED. */
  pack(): AsyncIterable<Buffer>;
}
