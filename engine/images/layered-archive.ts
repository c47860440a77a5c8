/**
 * Writes the archive of an image for POST /images/load, without the layers that the engine already has. The archive has
 * two tables of contents. Engines that use containerd's image store accept omitted layers only if index.json lists
 * them, and other engines read only manifest.json.
 */
import { createHash } from 'node:crypto';
import type { Readable } from 'node:stream';
import { createTextFile, writeTar } from '../archives/write-tar.js';
import { MANIFEST } from './archive.js';

/** A gzip-compressed layer. */
export interface LayerBlob {
  /** The digest of the compressed bytes: "sha256:…". */
  digest: string;
  size: number;
}

export interface LayeredImage<Layer extends LayerBlob = LayerBlob> {
  /** Fully qualified, as containerd stores them: "docker.io/library/web:1". */
  names: readonly string[];
  config: string;
  layers: readonly Layer[];
}

const MEDIA_TYPES = {
  manifest: 'application/vnd.docker.distribution.manifest.v2+json',
  config: 'application/vnd.docker.container.image.v1+json',
  layer: 'application/vnd.docker.image.rootfs.diff.tar.gzip',
};

const getBlobPath = ({ digest }: LayerBlob): string => `blobs/${digest.replace(':', '/')}`;
const toDescriptor = (mediaType: string, { digest, size }: LayerBlob) => ({ mediaType, digest, size });
const computeBlob = (text: string): LayerBlob => ({
  digest: `sha256:${createHash('sha256').update(text).digest('hex')}`,
  size: Buffer.byteLength(text),
});

const buildManifest = ({ config, layers }: LayeredImage): string =>
  JSON.stringify({
    schemaVersion: 2,
    mediaType: MEDIA_TYPES.manifest,
    config: toDescriptor(MEDIA_TYPES.config, computeBlob(config)),
    layers: layers.map((layer) => toDescriptor(MEDIA_TYPES.layer, layer)),
  });

/**
 * Returns the two ids that the image can get: from an engine with the classic image store, and from one with
 * containerd's.
 */
export const computeImageIds = (image: LayeredImage): string[] =>
  [image.config, buildManifest(image)].map((text) => computeBlob(text).digest);

/** Returns the archive as a stream, which fails if a stream from `read` fails. */
export function createLayeredArchive<Layer extends LayerBlob>(
  image: LayeredImage<Layer>,
  includedLayers: readonly Layer[],
  read: (layer: Layer) => AsyncIterable<Buffer>,
): Readable {
  const { names, config, layers } = image;
  const manifest = buildManifest(image);
  const { os, architecture, variant } = JSON.parse(config) as Record<string, unknown>;
  const manifests = names.map((name) => ({
    ...toDescriptor(MEDIA_TYPES.manifest, computeBlob(manifest)),
    platform: { os, architecture, variant },
    annotations: { 'io.containerd.image.name': name },
  }));
  const files = new Map(includedLayers.map((layer) => [getBlobPath(layer), layer]));
  const dockerManifest = { Config: getBlobPath(computeBlob(config)), RepoTags: names, Layers: layers.map(getBlobPath) };
  return writeTar(async (add) => {
    for (const [name, layer] of files) await add({ name, size: layer.size, content: read(layer) });
    for (const text of [config, manifest]) await add(createTextFile(getBlobPath(computeBlob(text)), text));
    await add(createTextFile('oci-layout', JSON.stringify({ imageLayoutVersion: '1.0.0' })));
    await add(createTextFile('index.json', JSON.stringify({ schemaVersion: 2, manifests })));
    await add(createTextFile(MANIFEST, JSON.stringify([dockerManifest])));
  });
}
