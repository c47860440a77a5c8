/** Writes a tar file as a stream of Node.js. The streams of tar-stream are those of streamx. */
import { PassThrough, type Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { pack, type Header, type Pack } from 'tar-stream';

export type EntryHeader = Partial<Header> & Pick<Header, 'name'>;
type Content = AsyncIterable<Buffer> | Iterable<Buffer>;

/** Resolves when the entry is written. Rejects if the content breaks, or has another size than the header says. */
export type AddEntry = (header: EntryHeader, content?: Content) => Promise<void>;

export interface PlainFile {
  name: string;
  size: number;
  content: Content;
}

/** Resolves when the file is written. */
export type AddFile = (file: PlainFile) => Promise<void>;

export const textFile = (name: string, text: string): PlainFile => ({
  name,
  size: Buffer.byteLength(text),
  content: [Buffer.from(text)],
});

const NO_TIME = new Date(0);
/** POSIX has larger sizes only in a pax header. Without one, tar-stream would rely on an extension of GNU. */
const PLAIN_SIZE_MAX = 0o77777777777;

/** Like `writeEntries`, for files that have only a name and content. */
export function writeTar(write: (add: AddFile) => Promise<void>): Readable {
  return writeEntries((add) =>
    write(({ name, size, content }) =>
      add({ name, size, mtime: NO_TIME, pax: size > PLAIN_SIZE_MAX ? { size: String(size) } : undefined }, content),
    ),
  );
}

/** Returns the tar file, which ends when `write` resolves, and breaks with its error. */
export function writeEntries(write: (add: AddEntry) => Promise<void>): Readable {
  const packing = pack();
  const result = new PassThrough();
  const written = write((header, content = []) => addEntry(packing, header, content))
    .then(() => packing.finalize())
    .catch((error: Error) => result.destroy(error));
  // The `pipe` of streamx would break the result before `write` has cleaned up and given its own error.
  packing.on('error', (error) => void written.then(() => result.destroy(error)));
  packing.on('data', (piece) => {
    if (!result.write(piece)) packing.pause();
  });
  packing.on('end', () => result.end());
  return result.on('drain', () => packing.resume()).once('close', () => packing.destroy());
}

function addEntry(packing: Pack, header: EntryHeader, content: Content): Promise<void> {
  return new Promise((resolve, reject) => {
    const writing = packing.entry(header, (error) => {
      if (!error) resolve(); // otherwise the pipeline has the cause
    });
    // streamx has all that `pipeline` uses, but its types differ from those of Node.js.
    pipeline(content, writing as unknown as NodeJS.WritableStream).catch(reject);
  });
}
