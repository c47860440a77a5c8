/**
 * A folder with a stack's files, which the user has picked or dropped in the browser to deploy it. Only the files that
 * the stack refers to or mounts are ever read, so the folder may be a whole repository.
 */

export interface FolderEntry {
  name: string;
  isFolder: boolean;
}

/** Paths start in the folder, which is ".". */
export interface LocalFolder {
  name: string;
  /** Returns undefined if the path is no folder. */
  list(path: string): Promise<FolderEntry[] | undefined>;
  find(path: string): Promise<File | undefined>;
}

export const joinPath = (folder: string, name: string): string => (folder === '.' ? name : `${folder}/${name}`);

export const readBytes = async (file: Blob): Promise<Uint8Array> => new Uint8Array(await file.arrayBuffer());

/** Takes the files of a folder input, which lists every file below the folder. */
export function createPickedFolder(files: readonly File[]): LocalFolder {
  const [name = ''] = files[0]?.webkitRelativePath.split('/') ?? [];
  const byPath = new Map(files.map((file) => [file.webkitRelativePath.slice(name.length + 1), file]));
  const children = new Map<string, Map<string, FolderEntry>>();
  for (const path of byPath.keys()) {
    let folder = '.';
    for (const part of path.split('/')) {
      const entries = children.get(folder) ?? new Map<string, FolderEntry>();
      children.set(folder, entries);
      folder = joinPath(folder, part);
      entries.set(part, { name: part, isFolder: folder !== path });
    }
  }
  return {
    name,
    list: (path) => Promise.resolve(children.has(path) ? [...(children.get(path)?.values() ?? [])] : undefined),
    find: (path) => Promise.resolve(byPath.get(path)),
  };
}
