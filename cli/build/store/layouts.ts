/**
 * Reads an image's configuration and layers directly from the files of Docker's image stores (overlay2 and containerd),
 * instead of through `docker save`. No engine guarantees its on-disk layout, so everything that is read is verified
 * against its digest.
 */
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer, json } from 'node:stream/consumers';
import { gunzipLayer } from '../../../engine/images/layer-digests.js';
import { swarmError } from '../../../lib/errors.js';
import type { ImageInspectResponse } from '../../containers/node-images.js';
import type { EngineHostFiles } from './host-files.js';
import { reassembleLayer } from './tar-split.js';

/** The relevant fields of `GET /info`. */
export interface StoreInfo {
  DockerRootDir?: string;
  Driver?: string;
  DriverStatus?: string[][] | null;
}

/**
 * An image's configuration and layers, as streams with the same bytes as in `docker save`. A stream whose digest does
 * not match fails at its end with ARCHIVE_UNREADABLE.
 */
export interface StoredImageParts {
  config: AsyncIterable<Buffer>;
  readLayer(index: number): AsyncIterable<Buffer>;
}

export interface ImageStoreLayout {
  /**
   * The folders to read on the engine's host, by alias. Each path that `open` passes to `files` begins with one of
   * these aliases.
   */
  folders: Record<string, string>;
  open(files: EngineHostFiles): StoredImageParts | Promise<StoredImageParts>;
}

/** Returns the layouts that the engine may have. `layerIndexes` are the layers that will be read. */
export function listCandidateLayouts(
  info: StoreInfo,
  image: ImageInspectResponse,
  layerIndexes: readonly number[],
): ImageStoreLayout[] {
  const { DockerRootDir: root, Driver, DriverStatus } = info;
  if (root === undefined) return [];
  if (DriverStatus?.flat().includes('io.containerd.snapshotter.v1')) {
    // The API does not say which containerd the engine uses: its own, the system's, or Docker Desktop's.
    const roots = [`${root}/containerd/daemon`, '/var/lib/containerd', '/var/lib/desktop-containerd/daemon'];
    return roots.map((containerdRoot) => createContainerdLayout(containerdRoot, image));
  }
  return Driver === 'overlay2' ? [createOverlay2Layout(root, image, layerIndexes)] : [];
}

/**
 * overlay2 keeps layers unpacked. A layer's tar file is rebuilt from its files and `tar-split.json.gz`, which has the
 * tar headers.
 */
function createOverlay2Layout(
  root: string,
  { Id, RootFS, GraphDriver }: ImageInspectResponse,
  layerIndexes: readonly number[],
): ImageStoreLayout {
  const ids = RootFS?.Layers ?? [];
  const { UpperDir, LowerDir } = GraphDriver?.Data ?? {};
  const layerFolders = [UpperDir, ...(LowerDir?.split(':') ?? [])].reverse();
  return {
    folders: {
      db: `${root}/image/overlay2`,
      ...Object.fromEntries(layerIndexes.map((index) => [index, layerFolders[index] ?? ''])),
    },
    open: (files) => ({
      config: verifyDigest(Id, files.readFile(`db/imagedb/content/${toDigestPath(Id)}`)),
      async *readLayer(index) {
        const tarSplit = await buffer(
          files.readFile(`db/layerdb/${toDigestPath(computeChainId(ids.slice(0, index + 1)))}/tar-split.json.gz`),
        );
        yield* verifyDigest(
          ids[index] ?? '',
          reassembleLayer(gunzipLayer(Readable.from(tarSplit)), files.readTree(String(index))),
        );
      },
    }),
  };
}

interface Descriptor {
  digest: string;
  platform?: { architecture?: string };
}
type Manifest = { manifests: Descriptor[] } | { config: Descriptor; layers: Descriptor[] };

function createContainerdLayout(root: string, { Id, Architecture }: ImageInspectResponse): ImageStoreLayout {
  async function open(files: EngineHostFiles, id = Id): Promise<StoredImageParts> {
    const readBlob = (digest = ''): AsyncIterable<Buffer> =>
      verifyDigest(digest, files.readFile(`blobs/${toDigestPath(digest)}`));
    const manifest = (await json(readBlob(id))) as Manifest;
    if ('config' in manifest)
      return {
        config: readBlob(manifest.config.digest),
        readLayer: (index) => readBlob(manifest.layers[index]?.digest),
      };
    const [only, ...others] = manifest.manifests.filter(
      ({ platform }) => !platform || platform.architecture === Architecture,
    );
    if (!only || others.length > 0)
      throw swarmError('ARCHIVE_UNREADABLE', { why: 'it is unclear which platform is meant' });
    return open(files, only.digest);
  }
  return { folders: { blobs: `${root}/io.containerd.content.v1.content/blobs` }, open };
}

const toDigestPath = (digest: string): string => digest.replace(':', '/');

/** The chain id of a layer and the layers below it, as the OCI image specification defines it. */
const computeChainId = (ids: readonly string[]): string =>
  ids.reduce((below, id) => `sha256:${createHash('sha256').update(`${below} ${id}`).digest('hex')}`);

async function* verifyDigest(digest: string, content: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const hash = createHash('sha256');
  for await (const chunk of content) {
    hash.update(chunk);
    yield chunk;
  }
  if (`sha256:${hash.digest('hex')}` !== digest)
    throw swarmError('ARCHIVE_UNREADABLE', { why: `the image store has other bytes for ${digest}` });
}
