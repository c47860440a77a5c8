/** How a deploy reads the files of its project. Paths are as `projectPath` writes them. */

export interface ProjectReader {
  exists(path: string): boolean;
  /**
   * Lists a mounted file or folder. `without`: paths in it whose content is mounted from elsewhere. Throws
   * PROJECT_LINK_LEAVES and FILE_UNREADABLE.
   */
  list(path: string, options: { isWritable: boolean; without: readonly string[] }): Listing | 'missing' | 'ignored';
}

export interface Listing {
  /** Its name if it is a file, and "" for a folder. */
  file: string;
  /** Whether it has more than empty folders and placeholders such as ".gitkeep". */
  hasFiles: boolean;
  /** What programs on this machine keep in a writable mount. It is never sent. */
  localData: { path: string; what: string }[];
  /** Paths of sockets, pipes and devices, which cannot be sent. */
  special: string[];
  /** Reads the files. Throws PROJECT_FILES_TOO_LARGE. */
  read(): LocalFileset;
}

export interface LocalFileset {
  digest: string;
  /** The text of its manifest. */
  manifest: string;
  /** Throws PROJECT_FILE_CHANGED. */
  pack(): AsyncIterable<Buffer>;
}
