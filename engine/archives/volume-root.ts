/**
 * Opens a user's archive of a volume, and extracts its root entry "./". Engines do not apply the owner and mode of "./"
 * to the folder into which they unpack, so that entry must be unpacked separately. Also detects incomplete archives.
 */
import { pipeline, Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { messageOf, swarmError } from '../../lib/errors.js';
import { GZIP, peek } from './peek.js';
import { numberIn } from './tar-entries.js';
import { BLOCK, field, FIELDS, isHeader, sumOf } from './tar-header.js';

/** Type flags of pax headers, which hold extra attributes (such as a large uid) of the next entry or of all entries. */
const EXTENDED = ['x', 'g'];
const FOLDER = '5';
/** Enough for the first entry, even with many attributes. */
const HEAD_BYTES = 64 * 1024;

const NO_TAR =
  'it is no .tar or .tar.gz file. Unpack any other compression on the way: bzip2 -dc FILE | swarm volume cp - NODE:VOLUME';

export interface Opened {
  /** The whole archive, as an uncompressed tar file. */
  plain: Readable;
  /** A tar file with only the entry "./", renamed to `rootName`. Undefined if the archive does not begin with "./". */
  root: Buffer | undefined;
  /** If the archive begins with a folder other than "./", its name, such as "data/". Otherwise "". */
  folder: string;
}

/** Throws ARCHIVE_UNREADABLE. */
export async function opened(archive: Readable, name: string): Promise<Opened> {
  const [start, whole] = await peek(archive, GZIP.length);
  const isZipped = start.subarray(0, GZIP.length).equals(GZIP);
  const unzipped = isZipped ? pipeline(whole, createGunzip(), () => undefined) : whole;
  const [head, checked] = await peek(unzipped, HEAD_BYTES).catch((error: unknown) => {
    throw swarmError(
      'ARCHIVE_UNREADABLE',
      { why: `it is damaged or incomplete (${messageOf(error)})` },
      { cause: error },
    );
  });
  if (!isHeader(head.subarray(0, BLOCK))) throw swarmError('ARCHIVE_UNREADABLE', { why: NO_TAR });
  const plain = Readable.from(untilEnd(checked), { objectMode: false });
  let at = 0;
  while (EXTENDED.includes(field(head.subarray(at), FIELDS.type)))
    at += BLOCK + Math.ceil(numberIn(head.subarray(at), FIELDS.size) / BLOCK) * BLOCK;
  const header = head.subarray(at, at + BLOCK);
  const first = field(header, FIELDS.type) === FOLDER ? field(header, FIELDS.name) : '';
  if (!['.', './'].includes(first)) return { plain, root: undefined, folder: first };
  const end = Buffer.alloc(2 * BLOCK);
  return { plain, root: Buffer.concat([head.subarray(0, at), renamed(header, `${name}/`), end]), folder: '' };
}

function renamed(header: Buffer, name: string): Buffer {
  const made = Buffer.from(header);
  made.fill(0, FIELDS.name.at, FIELDS.name.at + FIELDS.name.length).write(name, FIELDS.name.at);
  made.write(`${sumOf(made).toString(8).padStart(6, '0')}\0 `, FIELDS.sum.at);
  return made;
}

const REASON = 'incomplete: ';

/** Returns the block that ends an incomplete archive, and tells the receiver why data is missing. */
export function endWithReason(reason: string): Buffer {
  const block = Buffer.alloc(BLOCK);
  block.write(`${REASON}${reason}`);
  return block;
}

/**
 * Passes an archive through, and throws at its end unless it is complete, i.e. ends with a block of zeros. Engines do
 * not notice an archive that was truncated between two files.
 */
export async function* untilEnd(archive: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let end: Buffer = Buffer.alloc(0);
  for await (const piece of archive) {
    end = (piece.length < BLOCK ? Buffer.concat([end, piece]) : piece).subarray(-BLOCK);
    yield piece;
  }
  if (end.equals(Buffer.alloc(BLOCK))) return;
  const text = end.toString().replace(/\0*$/, '');
  throw new Error(text.startsWith(REASON) ? text.slice(REASON.length) : 'the archive was cut short');
}
