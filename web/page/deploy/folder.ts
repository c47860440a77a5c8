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

async function readEntries(folder: FileSystemDirectoryEntry): Promise<FolderEntry[]> {
  const reader = folder.createReader();
  const all: FolderEntry[] = [];
  for (;;) {
    const entries = await new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject));
    if (entries.length === 0) return all;
    all.push(...entries.map(({ name, isDirectory }) => ({ name, isFolder: isDirectory })));
  }
}

function createDroppedFolder(top: FileSystemDirectoryEntry): LocalFolder {
  const getEntry = (method: 'getFile' | 'getDirectory', path: string): Promise<FileSystemEntry | undefined> =>
    new Promise((resolve) => {
      // Rejects paths that lead outside the folder. The browser would resolve them against the top of the dropped
      // items, as if that were the root directory.
      if (/^(\/|\.\.(\/|$))/.test(path)) resolve(undefined);
      else top[method](path, {}, resolve, () => resolve(undefined));
    });
  return {
    name: top.name,
    async list(path) {
      const entry = path === '.' ? top : await getEntry('getDirectory', path);
      return entry && readEntries(entry as FileSystemDirectoryEntry);
    },
    async find(path) {
      const entry = (await getEntry('getFile', path)) as FileSystemFileEntry | undefined;
      return entry && new Promise((resolve) => entry.file(resolve, () => resolve(undefined)));
    },
  };
}

/** Must be called synchronously in the drop event's handler. Afterwards, the browser empties `items`. */
export function readDroppedItems({ items }: DataTransfer): { files: File[]; folders: LocalFolder[] } {
  const droppedItems = [...items].map((item) => ({ entry: item.webkitGetAsEntry(), file: item.getAsFile() }));
  return {
    files: droppedItems.flatMap(({ entry, file }) => (file && !entry?.isDirectory ? [file] : [])),
    folders: droppedItems.flatMap(({ entry }) =>
      entry?.isDirectory ? createDroppedFolder(entry as FileSystemDirectoryEntry) : [],
    ),
  };
}
