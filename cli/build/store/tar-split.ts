/**
 * Reassembles a layer's tar file, byte for byte. The classic image store keeps a layer's files unpacked, and all other
 * bytes of the tar file in the format of github.com/vbatts/tar-split.
 */
import { posix } from 'node:path';
import { TYPES, type TarEntry } from '../../../engine/archives/tar-entries.js';
import { jsonLines } from '../../../engine/streams/lines.js';
import { swarmError } from '../../../lib/errors.js';
import { Spool, type Spooled } from '../spool.js';

const [FILE, SEGMENT] = [1, 2] as const;

/** `payload` and `name_raw` are in base64. The latter is for names that are not UTF-8. */
type Line =
  | { type: typeof FILE; name?: string; name_raw?: string; size?: number }
  | { type: typeof SEGMENT; payload: string | null };

const inLayer = (name: string): string => posix.join('/', name);
const withoutFolder = (name: string): string => inLayer(name.slice(name.indexOf('/') + 1));

/** `tree` yields the layer's unpacked files, in any order. Throws ARCHIVE_UNREADABLE if a file is missing. */
export async function* reassembled(
  split: AsyncIterable<Buffer>,
  tree: AsyncGenerator<TarEntry>,
): AsyncGenerator<Buffer> {
  const spool = new Spool();
  /**
   * Files that arrived before they were needed. There are few: builders write a layer in nearly the order in which
   * engines read a folder.
   */
  const early = new Map<string, Spooled | undefined>();
  async function contentOf(wanted: string): Promise<AsyncIterable<Buffer>> {
    for (;;) {
      const kept = early.get(wanted);
      if (kept) return kept.read();
      const next = await tree.next();
      if (next.done) throw swarmError('ARCHIVE_UNREADABLE', { why: `the folder of a layer lacks ${wanted}` });
      const { name, type, link, size, content } = next.value;
      const path = withoutFolder(name);
      if (type === TYPES.hardLink) early.set(path, early.get(withoutFolder(link)));
      else if (path === wanted) return content;
      else if (size > 0) early.set(path, await spool.add(content));
    }
  }
  try {
    for await (const line of jsonLines(split) as AsyncIterable<Line>) {
      if (line.type === SEGMENT) yield Buffer.from(line.payload ?? '', 'base64');
      else if (line.size) {
        const name = line.name_raw ? Buffer.from(line.name_raw, 'base64') : Buffer.from(line.name ?? '');
        yield* await contentOf(inLayer(name.toString('latin1')));
      }
    }
    while (!(await tree.next()).done); // drains the response, so the connection is reusable
  } finally {
    await Promise.all([tree.return(undefined), spool.close()]);
  }
}
