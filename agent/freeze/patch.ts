/**
 * Updates the copy of a large file by writing only the blocks that differ. That takes half the time of a full copy,
 * and a busy database does not wear out the disk.
 */
import { constants } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import { pauseBulkWork } from '../../lib/bulk-throttle.js';
import { ignoreSystemCodes } from '../../lib/system-errors.js';
import type { PassOptions } from './tools.js';

const { O_RDONLY, O_RDWR, O_CREAT, O_NONBLOCK } = constants;
const CHUNK_BYTES = 2 ** 20;
const BLOCK_BYTES = 2 ** 16;
/** Chunks in flight while the writers are frozen. Each takes two of the threads that also write the raft log. */
export const FROZEN_LANES = 2;

export type PatchResult = 'same' | 'patched' | 'vanished';

/** Throws the errors of the file system. */
export async function patchFile(source: Buffer, target: Buffer, options: PassOptions): Promise<PatchResult> {
  const result = await withVolumeFile(source, async (from, size) => {
    const to = await open(target, O_RDWR | O_CREAT, 0o600);
    return patchContent(from, to, size, options).finally(() => to.close());
  });
  return result ?? 'vanished';
}

/** Opens a file for reading. Returns undefined if a writer has removed it, or replaced it with something else. */
export async function withVolumeFile<Result>(
  path: Buffer,
  use: (file: FileHandle, size: number) => Promise<Result>,
): Promise<Result | undefined> {
  // Non-blocking, since a writer may have replaced the file with a named pipe.
  await using file = await open(path, O_RDONLY | O_NONBLOCK).catch(ignoreReplaced);
  if (!file) return undefined;
  const stats = await file.stat();
  return stats.isFile() ? await use(file, stats.size) : undefined;
}

const ignoreReplaced = ignoreSystemCodes('ENOENT', 'ENOTDIR', 'ELOOP', 'ENXIO', 'EACCES');

async function patchContent(
  from: FileHandle,
  to: FileHandle,
  size: number,
  { isLive, signal }: PassOptions,
): Promise<PatchResult> {
  let result: PatchResult = (await to.stat()).size === size ? 'same' : 'patched';
  // The added part reads as zeros, so the holes of the source stay holes.
  if (result === 'patched') await to.truncate(size);
  let next = 0;
  const runLane = async (): Promise<void> => {
    const chunkBytes = Math.min(CHUNK_BYTES, size);
    const [wanted, present] = [Buffer.allocUnsafe(chunkBytes), Buffer.allocUnsafe(chunkBytes)];
    while (next < size) {
      const [position, length] = [next, Math.min(CHUNK_BYTES, size - next)];
      next += length;
      await Promise.all([readFully(from, wanted, position, length), readFully(to, present, position, length)]);
      for (const [start, end] of listDifferingRanges(wanted, present, length)) {
        result = 'patched';
        await writeFully(to, wanted.subarray(start, end), position + start);
      }
      if (isLive) await pauseBulkWork();
      signal.throwIfAborted();
    }
  };
  const lanes = Array.from({ length: isLive ? 1 : FROZEN_LANES }, runLane);
  await Promise.allSettled(lanes); // no lane may outlive the files
  await Promise.all(lanes);
  return result;
}

function listDifferingRanges(a: Buffer, b: Buffer, length: number): [start: number, end: number][] {
  const ranges: [number, number][] = [];
  for (let start = 0; start < length; start += BLOCK_BYTES) {
    const end = Math.min(start + BLOCK_BYTES, length);
    if (a.compare(b, start, end, start, end) === 0) continue;
    const last = ranges.at(-1);
    if (last?.[1] === start) last[1] = end;
    else ranges.push([start, end]);
  }
  return ranges;
}

/** What a writer has cut off meanwhile reads as zeros. */
async function readFully(file: FileHandle, buffer: Buffer, position: number, length: number): Promise<void> {
  for (let done = 0; done < length;) {
    const { bytesRead } = await file.read(buffer, done, length - done, position + done);
    if (bytesRead === 0) return void buffer.fill(0, done, length);
    done += bytesRead;
  }
}

async function writeFully(file: FileHandle, data: Buffer, position: number): Promise<void> {
  for (let done = 0; done < data.length;)
    done += (await file.write(data, done, data.length - done, position + done)).bytesWritten;
}
