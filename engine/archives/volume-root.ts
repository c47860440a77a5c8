/**
 * Opens a user's archive of a volume, and extracts its root entry "./". Engines do not apply the owner and mode of "./"
 * to the folder into which they unpack, so that entry must be unpacked separately. Also detects incomplete archives.
 */
import { pipeline, Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { GZIP_MAGIC, peek } from './peek.js';
import { readNumberField } from './tar-entries.js';
import { BLOCK_BYTES, readField, FIELDS, isHeader, computeChecksum } from './tar-header.js';

/** Type flags of pax headers, which hold extra attributes (such as a large uid) of the next entry or of all entries. */
const PAX_HEADER_TYPES = ['x', 'g'];
const FOLDER_TYPE = '5';
/** Enough for the first entry, even with many attributes. */
const HEAD_BYTES = 64 * 1024;

const NOT_A_TAR_MESSAGE =
  'it is no .tar or .tar.gz file. Unpack any other compression on the way: bzip2 -dc FILE | swarm volume cp - NODE:VOLUME';

export interface OpenedArchive {
  /** The whole archive, as an uncompressed tar file. */
  plain: Readable;
  /** A tar file with only the entry "./", renamed to `rootName`. Undefined if the archive does not begin with "./". */
  root: Buffer | undefined;
  /** If the archive begins with a folder other than "./", its name, such as "data/". Otherwise "". */
  folder: string;
}

/** Throws ARCHIVE_UNREADABLE. */
export async function openArchive(archive: Readable, rootName: string): Promise<OpenedArchive> {
  const [start, whole] = await peek(archive, GZIP_MAGIC.length);
  const isGzipped = start.subarray(0, GZIP_MAGIC.length).equals(GZIP_MAGIC);
  const unzipped = isGzipped ? pipeline(whole, createGunzip(), () => undefined) : whole;
  const [head, replayed] = await peek(unzipped, HEAD_BYTES).catch((error: unknown) => {
    throw swarmError(
      'ARCHIVE_UNREADABLE',
      { why: `it is damaged or incomplete (${getErrorMessage(error)})` },
      { cause: error },
    );
  });
  if (!isHeader(head.subarray(0, BLOCK_BYTES))) throw swarmError('ARCHIVE_UNREADABLE', { why: NOT_A_TAR_MESSAGE });
  const plain = Readable.from(requireCompleteArchive(replayed), { objectMode: false });
  let offset = 0;
  while (PAX_HEADER_TYPES.includes(readField(head.subarray(offset), FIELDS.type)))
    offset += BLOCK_BYTES + Math.ceil(readNumberField(head.subarray(offset), FIELDS.size) / BLOCK_BYTES) * BLOCK_BYTES;
  const header = head.subarray(offset, offset + BLOCK_BYTES);
  const firstFolder = readField(header, FIELDS.type) === FOLDER_TYPE ? readField(header, FIELDS.name) : '';
  if (!['.', './'].includes(firstFolder)) return { plain, root: undefined, folder: firstFolder };
  const endMarker = Buffer.alloc(2 * BLOCK_BYTES);
  return {
    plain,
    root: Buffer.concat([head.subarray(0, offset), renameHeader(header, `${rootName}/`), endMarker]),
    folder: '',
  };
}

/** Returns a copy of a tar header with another file name, and with its checksum updated. */
function renameHeader(header: Buffer, name: string): Buffer {
  const copy = Buffer.from(header);
  copy.fill(0, FIELDS.name.at, FIELDS.name.at + FIELDS.name.length).write(name, FIELDS.name.at);
  copy.write(`${computeChecksum(copy).toString(8).padStart(6, '0')}\0 `, FIELDS.sum.at);
  return copy;
}

const REASON_PREFIX = 'incomplete: ';

/**
 * Returns the block that a sender appends to an archive it cannot complete. `requireCompleteArchive` reads the reason
 * from it.
 */
export function createFailureBlock(reason: string): Buffer {
  const block = Buffer.alloc(BLOCK_BYTES);
  block.write(`${REASON_PREFIX}${reason}`);
  return block;
}

/**
 * Passes an archive through, and throws at its end unless it is complete, i.e. ends with a block of zeros. Engines do
 * not notice an archive that was truncated between two files.
 */
export async function* requireCompleteArchive(archive: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let lastBlock: Buffer = Buffer.alloc(0);
  for await (const chunk of archive) {
    lastBlock = (chunk.length < BLOCK_BYTES ? Buffer.concat([lastBlock, chunk]) : chunk).subarray(-BLOCK_BYTES);
    yield chunk;
  }
  if (lastBlock.equals(Buffer.alloc(BLOCK_BYTES))) return;
  const text = lastBlock.toString().replace(/\0*$/, '');
  throw new Error(text.startsWith(REASON_PREFIX) ? text.slice(REASON_PREFIX.length) : 'the archive was cut short');
}
