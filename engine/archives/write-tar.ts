/** Writes a tar file as a Node.js stream. The tar-stream package uses streamx streams, which behave differently. */
import { PassThrough, type Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { pack, type Header, type Pack } from 'tar-stream';

export type EntryHeader = Partial<Header> & Pick<Header, 'name'>;
type Content = AsyncIterable<Buffer> | Iterable<Buffer>;

/** Resolves when the entry is written. Rejects if the content stream fails, or its size differs from the header's. */
export type AddEntry = (header: EntryHeader, content?: Content) => Promise<void>;

export interface PlainFile {
  name: string;
  size: number;
  content: Content;
}

/** Resolves when the file is written. */
export type AddFile = (file: PlainFile) => Promise<void>;

export const createTextFile = (name: string, text: string): PlainFile => ({
  name,
  size: Buffer.byteLength(text),
  content: [Buffer.from(text)],
});

const UNIX_EPOCH = new Date(0);
/** POSIX needs a pax header for larger sizes. Without one, tar-stream would use a GNU extension. */
const USTAR_SIZE_MAX = 0o77777777777;

/** Like `writeEntries`, for files that have only a name and content. */
export function writeTar(write: (add: AddFile) => Promise<void>): Readable {
  return writeEntries((add) =>
    write(({ name, size, content }) =>
      add({ name, size, mtime: UNIX_EPOCH, pax: size > USTAR_SIZE_MAX ? { size: String(size) } : undefined }, content),
    ),
  );
}

/** Returns the tar stream. It ends when `write` resolves, and is destroyed with the error if `write` rejects. */
export function writeEntries(write: (add: AddEntry) => Promise<void>): Readable {
  const packer = pack();
  const result = new PassThrough();
  const written = write((header, content = []) => addEntry(packer, header, content))
    .then(() => packer.finalize())
    .catch((error: Error) => result.destroy(error));
  // streamx's `pipe` would destroy the result before `write` has cleaned up and thrown its own error.
  packer.on('error', (error) => void written.then(() => result.destroy(error)));
  packer.on('data', (chunk) => {
    if (!result.write(chunk)) packer.pause();
  });
  packer.on('end', () => result.end());
  return result.on('drain', () => packer.resume()).once('close', () => packer.destroy());
}

function addEntry(packer: Pack, header: EntryHeader, content: Content): Promise<void> {
  return new Promise((resolve, reject) => {
    const entryStream = packer.entry(header, (error) => {
      if (!error) resolve(); // on an error, the pipeline rejects with the cause
    });
    // streamx has all that `pipeline` uses, but its types differ from those of Node.js.
    pipeline(content, entryStream as unknown as NodeJS.WritableStream).catch(reject);
  });
}
