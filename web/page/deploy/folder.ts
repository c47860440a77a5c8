/** A folder of the user's. Only the files that the stack names are ever read, so it may be a whole repository. */

export interface Folder {
  name: string;
  /** The names of the files at its top. */
  top: string[];
  find(path: string): Promise<File | undefined>;
}

/** From a field that chooses a folder. It lists every file below it. */
export function chosenFolder(files: readonly File[]): Folder {
  const [name = ''] = files[0]?.webkitRelativePath.split('/') ?? [];
  const byPath = new Map(files.map((file) => [file.webkitRelativePath.slice(name.length + 1), file]));
  return {
    name,
    top: [...byPath.keys()].filter((path) => !path.includes('/')),
    find: (path) => Promise.resolve(byPath.get(path)),
  };
}

async function droppedFolder(folder: FileSystemDirectoryEntry): Promise<Folder> {
  const reader = folder.createReader();
  const top: string[] = [];
  for (;;) {
    const some = await new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject));
    if (some.length === 0) break;
    top.push(...some.filter(({ isFile }) => isFile).map(({ name }) => name));
  }
  const find = (path: string): Promise<File | undefined> =>
    new Promise((resolve) => {
      const lacks = (): void => resolve(undefined);
      // A browser would take the top of the drop for the root.
      if (/^(\/|\.\.\/)/.test(path)) return lacks();
      folder.getFile(path, {}, (entry) => (entry as FileSystemFileEntry).file(resolve, lacks), lacks);
    });
  return { name: folder.name, top, find };
}

/** Call it while the event is handled: afterwards, its items are empty. */
export async function dropped({ items }: DataTransfer): Promise<{ files: File[]; folders: Folder[] }> {
  const all = [...items].map((item) => ({ entry: item.webkitGetAsEntry(), file: item.getAsFile() }));
  const folders = all.flatMap(({ entry }) => (entry?.isDirectory ? [entry as FileSystemDirectoryEntry] : []));
  return {
    files: all.flatMap(({ entry, file }) => (file && !entry?.isDirectory ? [file] : [])),
    folders: await Promise.all(folders.map(droppedFolder)),
  };
}
