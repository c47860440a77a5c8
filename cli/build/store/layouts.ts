/**
 * The on-disk layouts of Docker's image stores (overlay2 and containerd). No engine guarantees a layout, so everything
 * that is read is verified against its digest.
 */
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer, json } from 'node:stream/consumers';
import { gunzipped } from '../../../engine/images/layer-digests.js';
import { swarmError } from '../../../lib/errors.js';
import type { Inspected } from '../../containers/node-images.js';
import type { HostFiles } from './host-files.js';
import { reassembled } from './tar-split.js';

/** The relevant fields of `GET /info`. */
export interface StoreInfo {
  DockerRootDir?: string;
  Driver?: string;
  DriverStatus?: string[][] | null;
}

/**
 * Streams with the same bytes as in an export. A stream whose digest does not match fails at its end with
 * ARCHIVE_UNREADABLE.
 */
export interface Parts {
  config: AsyncIterable<Buffer>;
  layer(index: number): AsyncIterable<Buffer>;
}

export interface Layout {
  folders: Record<string, string>;
  open(files: HostFiles): Parts | Promise<Parts>;
}

/** Returns the layouts that the engine may have. `layerIndexes` are the layers that will be read. */
export function layoutsOf(info: StoreInfo, image: Inspected, wanted: readonly number[]): Layout[] {
  const { DockerRootDir: root, Driver, DriverStatus } = info;
  if (root === undefined) return [];
  if (DriverStatus?.flat().includes('io.containerd.snapshotter.v1')) {
    // The API does not say which containerd the engine uses: its own, the system's, or Docker Desktop's.
    const roots = [`${root}/containerd/daemon`, '/var/lib/containerd', '/var/lib/desktop-containerd/daemon'];
    return roots.map((one) => containerd(one, image));
  }
  return Driver === 'overlay2' ? [overlay2(root, image, wanted)] : [];
}

function overlay2(root: string, { Id, RootFS, GraphDriver }: Inspected, wanted: readonly number[]): Layout {
  const ids = RootFS?.Layers ?? [];
  const { UpperDir, LowerDir } = GraphDriver?.Data ?? {};
  const unpacked = [UpperDir, ...(LowerDir?.split(':') ?? [])].reverse();
  return {
    folders: {
      db: `${root}/image/overlay2`,
      ...Object.fromEntries(wanted.map((index) => [index, unpacked[index] ?? ''])),
    },
    open: (files) => ({
      config: verified(Id, files.file(`db/imagedb/content/${pathOf(Id)}`)),
      async *layer(index) {
        const split = await buffer(
          files.file(`db/layerdb/${pathOf(chainId(ids.slice(0, index + 1)))}/tar-split.json.gz`),
        );
        yield* verified(ids[index] ?? '', reassembled(gunzipped(Readable.from(split)), files.tree(String(index))));
      },
    }),
  };
}

interface Descriptor {
  digest: string;
  platform?: { architecture?: string };
}
type Manifest = { manifests: Descriptor[] } | { config: Descriptor; layers: Descriptor[] };

function containerd(root: string, { Id, Architecture }: Inspected): Layout {
  async function open(files: HostFiles, id = Id): Promise<Parts> {
    const blob = (digest = ''): AsyncIterable<Buffer> => verified(digest, files.file(`blobs/${pathOf(digest)}`));
    const manifest = (await json(blob(id))) as Manifest;
    if ('config' in manifest)
      return { config: blob(manifest.config.digest), layer: (index) => blob(manifest.layers[index]?.digest) };
    const [only, ...more] = manifest.manifests.filter(
      ({ platform }) => !platform || platform.architecture === Architecture,
    );
    if (!only || more.length > 0)
      throw swarmError('ARCHIVE_UNREADABLE', { why: 'it is unclear which platform is meant' });
    return open(files, only.digest);
  }
  return { folders: { blobs: `${root}/io.containerd.content.v1.content/blobs` }, open };
}

const pathOf = (digest: string): string => digest.replace(':', '/');

/** The chain id of a layer and the layers below it, as the OCI image specification defines it. */
const chainId = (ids: readonly string[]): string =>
  ids.reduce((below, id) => `sha256:${createHash('sha256').update(`${below} ${id}`).digest('hex')}`);

async function* verified(digest: string, content: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const hash = createHash('sha256');
  for await (const piece of content) {
    hash.update(piece);
    yield piece;
  }
  if (`sha256:${hash.digest('hex')}` !== digest)
    throw swarmError('ARCHIVE_UNREADABLE', { why: `the image store has other bytes for ${digest}` });
}
