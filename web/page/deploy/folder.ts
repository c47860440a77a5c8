/**
 * A folder with a stack's files, which the user has picked or dropped in the browser to deploy it. Only the files that
 * the stack refers to are ever read, so the folder may be a whole repository.
 */

export interface LocalFolder {
  name: string;
  /** The names of the files at the folder's top level. */
  top: string[];
  find(path: string): Promise<File | undefined>;
}

/** Takes the files of a folder input, which lists every file below the folder. */
export function createPickedFolder(files: readonly File[]): LocalFolder {
  const [name = ''] = files[0]?.webkitRelativePath.split('/') ?? [];
  const byPath = new Map(files.map((file) => [file.webkitRelativePath.slice(name.length + 1), file]));
  return {
    name,
    top: [...byPath.keys()].filter((path) => !path.includes('/')),
    find: (path) => Promise.resolve(byPath.get(path)),
  };
}

async function readDroppedFolder(folder: FileSystemDirectoryEntry): Promise<LocalFolder> {
  const reader = folder.createReader();
  const topLevelNames: string[] = [];
  for (;;) {
    const entries = await new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject));
    if (entries.length === 0) break;
    topLevelNames.push(...entries.filter(({ isFile }) => isFile).map(({ name }) => name));
  }
  const find = (path: string): Promise<File | undefined> =>
    new Promise((resolve) => {
      const resolveMissing = (): void => resolve(undefined);
      // Rejects paths that lead outside the folder. The browser would resolve them against the top of the dropped
      // items, as if that were the root directory.
      if (/^(\/|\.\.\/)/.test(path)) return resolveMissing();
      folder.getFile(path, {}, (entry) => (entry as FileSystemFileEntry).file(resolve, resolveMissing), resolveMissing);
    });
  return { name: folder.name, top: topLevelNames, find };
}

/** Must be called synchronously in the drop event's handler. Afterwards, the browser empties `items`. */
export async function readDroppedItems({ items }: DataTransfer): Promise<{ files: File[]; folders: LocalFolder[] }> {
  const droppedItems = [...items].map((item) => ({ entry: item.webkitGetAsEntry(), file: item.getAsFile() }));
  const folders = droppedItems.flatMap(({ entry }) => (entry?.isDirectory ? [entry as FileSystemDirectoryEntry] : []));
  return {
    files: droppedItems.flatMap(({ entry, file }) => (file && !entry?.isDirectory ? [file] : [])),
    folders: await Promise.all(folders.map(readDroppedFolder)),
  };
}
