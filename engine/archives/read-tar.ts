/** Reads a tar file that is in memory. */
import { buffer } from 'node:stream/consumers';
import { extract } from 'tar-stream';

/** Yields each entry. Only regular files have `data`. Throws if the archive is damaged, or ends within an entry. */
export async function* readTar(archive: Uint8Array): AsyncGenerator<{ name: string; data: Buffer | undefined }> {
  for await (const entry of extract().end(archive)) {
    const { name, type } = entry.header;
    // If a directory's header has a size, its content stream never ends. So only the content of files is awaited.
    if (type !== 'file') entry.resume();
    yield { name, data: type === 'file' ? await buffer(entry) : undefined };
  }
}
