/** How a deploy reads the files of its project. Paths are as `projectPath` writes them. */

export interface ProjectReader {
  exists(path: string): boolean;
  /** Also for a path that is ignored. Undefined: it is missing, or this user cannot see it. */
  isFile(path: string): boolean | undefined;
  /**
   * Lists a mounted file or folder. `without`: paths in it whose content is mounted from elsewhere. Throws
   * PROJECT_LINK_LEAVES and FILE_UNREADABLE.
   */
  list(path: string, options: { isWritable: boolean; without: readonly string[] }): Listing | 'missing' | 'ignored';
}

/**
 * `left out`: by `.swarmignore`, or as this machine's data. `private`: an env file, or one that git ignores, so that other
 * checkouts lack it. `included`: `.swarmignore` names it with "!".
 */
export type Tracking = 'tracked' | 'private' | 'left out' | 'included';

export interface Listing {
  /** Its name if it is a file, and "" for a folder. */
  file: string;
  /** Whether it has more than empty folders and placeholders such as ".gitkeep". */
  hasFiles: boolean;
  /** What programs on this machine keep in a writable mount. It is never sent. */
  localData: { path: string; what: string }[];
  /** Paths of sockets, pipes and devices, which cannot be sent. */
  special: string[];
  /** For a path within the folder, which need not exist. */
  trackingOf(path: string, isFolder: boolean): Tracking;
  /** Reads the files. Throws PROJECT_FILES_TOO_LARGE. */
  read(): LocalFileset;
}

export interface LocalFileset {
  digest: string;
  /** The text of its manifest. */
  manifest: string;
  /** Set if `pack` has only a part of it, which the managers complete with deployed files: the digests of both. */
  parts?: { packed: string; deployed: string };
  /** Throws PROJECT_FILE_CHANGED. */
  pack(): AsyncIterable<Buffer>;
}
