/**
 * Reassembles a layer's tar file, byte for byte. The classic image store keeps a layer's files unpacked, and all other
 * bytes of the tar file in the format of github.com/vbatts/tar-split.
 */
import { posix } from 'node:path';
import { ENTRY_TYPES, type TarEntry } from '../../../engine/archives/tar-entries.js';
import { readJsonLines } from '../../../engine/streams/lines.js';
import { swarmError } from '../../../lib/errors.js';
import { FileSpool, type SpooledFile } from '../spool.js';

const [FILE, SEGMENT] = [1, 2] as const;

/**
 * A FILE entry stands for a file's content, and a SEGMENT has the raw bytes in between, such as tar headers. `payload`
 * and `name_raw` are in base64. The latter is for names that are not UTF-8.
 */
type TarSplitEntry =
  | { type: typeof FILE; name?: string; name_raw?: string; size?: number }
  | { type: typeof SEGMENT; payload: string | null };

const toLayerPath = (name: string): string => posix.join('/', name);
const stripTopFolder = (name: string): string => toLayerPath(name.slice(name.indexOf('/') + 1));

/** `tree` yields the layer's unpacked files, in any order. Throws ARCHIVE_UNREADABLE if a file is missing. */
export async function* reassembleLayer(
  tarSplitLines: AsyncIterable<Buffer>,
  tree: AsyncGenerator<TarEntry>,
): AsyncGenerator<Buffer> {
  const spool = new FileSpool();
  /**
   * Files that arrived before they were needed. There are few: builders write a layer in nearly the order in which
   * engines read a folder.
   */
  const readAhead = new Map<string, SpooledFile | undefined>();
  async function readContent(wantedPath: string): Promise<AsyncIterable<Buffer>> {
    for (;;) {
      const spooled = readAhead.get(wantedPath);
      if (spooled) return spooled.read();
      const next = await tree.next();
      if (next.done) throw swarmError('ARCHIVE_UNREADABLE', { why: `the folder of a layer lacks ${wantedPath}` });
      const { name, type, link, size, content } = next.value;
      const path = stripTopFolder(name);
      if (type === ENTRY_TYPES.hardLink) readAhead.set(path, readAhead.get(stripTopFolder(link)));
      else if (path === wantedPath) return content;
      else if (size > 0) readAhead.set(path, await spool.add(content));
    }
  }
  try {
    for await (const line of readJsonLines(tarSplitLines) as AsyncIterable<TarSplitEntry>) {
      if (line.type === SEGMENT) yield Buffer.from(line.payload ?? '', 'base64');
      else if (line.size) {
        const name = line.name_raw ? Buffer.from(line.name_raw, 'base64') : Buffer.from(line.name ?? '');
        yield* await readContent(toLayerPath(name.toString('latin1')));
      }
    }
    while (!(await tree.next()).done); // drains the response, so the connection is reusable
  } finally {
    await Promise.all([tree.return(undefined), spool.close()]);
  }
}
