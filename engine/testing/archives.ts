/** Tar files for tests, written by another implementation than ours. */
import { createHash } from 'node:crypto';
import { PassThrough, type Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { pack } from 'tar-stream';
import type { EntryHeader } from '../archives/write-tar.js';

export type Packed = EntryHeader & { content?: string | Buffer; pax?: Record<string, string> };

export function tarOf(entries: readonly Packed[]): Promise<Buffer> {
  const packing = pack();
  for (const { content = '', ...header } of entries) packing.entry({ mtime: new Date(0), ...header }, content);
  packing.finalize();
  return buffer(packing);
}

/** Returns a stream of the bytes, in pieces that do not end where blocks do. */
export function inPieces(bytes: Buffer, length = 700): Readable {
  const stream = new PassThrough();
  for (let at = 0; at < bytes.length; at += length) stream.write(bytes.subarray(at, at + length));
  return stream.end();
}

/** Returns what `docker save` writes for an image. */
export function imageArchive(name: string, config: object, layers: readonly Buffer[]): Promise<Buffer> {
  const hashOf = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex');
  const pathOf = (bytes: Buffer): string => `blobs/sha256/${hashOf(bytes)}`;
  const rootfs = { diff_ids: layers.map((layer) => `sha256:${hashOf(layer)}`) };
  const whole = Buffer.from(JSON.stringify({ ...config, rootfs }));
  const manifest = [{ Config: pathOf(whole), RepoTags: [name], Layers: layers.map(pathOf) }];
  return tarOf([
    ...[...layers, whole].map((content) => ({ name: pathOf(content), content })),
    { name: 'manifest.json', content: JSON.stringify(manifest) },
  ]);
}
