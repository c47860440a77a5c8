/** Writes a tar file of plain files. */
import { PassThrough, type Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { pack, type Pack } from 'tar-stream';

export interface PlainFile {
  name: string;
  size: number;
  content: AsyncIterable<Buffer> | Iterable<Buffer>;
}

/** Resolves when the file is written. */
export type AddFile = (file: PlainFile) => Promise<void>;

export const textFile = (name: string, text: string): PlainFile => ({
  name,
  size: Buffer.byteLength(text),
  content: [Buffer.from(text)],
});

/** Returns the tar file, which ends when `write` resolves, and breaks with its error. */
export function writeTar(write: (add: AddFile) => Promise<void>): Readable {
  const packing = pack();
  const result = packing.pipe(new PassThrough()); // it breaks on an error, while `packing` only closes
  result.once('close', () => packing.destroy());
  write((file) => add(file, packing))
    .then(() => packing.finalize())
    .catch((error: Error) => result.destroy(error));
  return result;
}

const NO_TIME = new Date(0);
/** tar-stream would cut a larger size down to this one, and the engine would take the rest of the file for headers. */
const PLAIN_SIZE_MAX = 0o77777777777;

function add({ name, size, content }: PlainFile, packing: Pack): Promise<void> {
  const header = { name, size, mtime: NO_TIME, pax: size > PLAIN_SIZE_MAX ? { size: String(size) } : undefined };
  return new Promise((resolve, reject) => {
    const writing = packing.entry(header, (error) => {
      if (!error) resolve(); // otherwise the pipeline has the cause
    });
    pipeline(content, writing).catch(reject);
  });
}
