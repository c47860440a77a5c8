/** Reads the files and folders that a user has dropped on the page. */
import type { FolderEntry, LocalFolder } from './folder.js';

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
