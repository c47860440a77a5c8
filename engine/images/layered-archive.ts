/**
 * Writes the archive of an image for POST /images/load, without the layers that the engine already has. It has two
 * tables of contents, since engines with containerd accept missing files only in index.json, and others read only
 * manifest.json.
 */
import { createHash } from 'node:crypto';
import type { Readable } from 'node:stream';
import { textFile, writeTar } from '../archives/write-tar.js';
import { MANIFEST } from './archive.js';

/** A gzip-compressed layer. */
export interface Blob {
  /** The digest of the compressed bytes: "sha256:…". */
  digest: string;
  size: number;
}

export interface LayeredImage<Layer extends Blob = Blob> {
  /** Fully qualified, as containerd stores them: "docker.io/library/web:1". */
  names: readonly string[];
  config: string;
  layers: readonly Layer[];
}

const TYPES = {
  manifest: 'application/vnd.docker.distribution.manifest.v2+json',
  config: 'application/vnd.docker.container.image.v1+json',
  layer: 'application/vnd.docker.image.rootfs.diff.tar.gzip',
};

const pathOf = ({ digest }: Blob): string => `blobs/${digest.replace(':', '/')}`;
const described = (mediaType: string, { digest, size }: Blob) => ({ mediaType, digest, size });
const blobOf = (text: string): Blob => ({
  digest: `sha256:${createHash('sha256').update(text).digest('hex')}`,
  size: Buffer.byteLength(text),
});

const manifestOf = ({ config, layers }: LayeredImage): string =>
  JSON.stringify({
    schemaVersion: 2,
    mediaType: TYPES.manifest,
    config: described(TYPES.config, blobOf(config)),
    layers: layers.map((layer) => described(TYPES.layer, layer)),
  });

/** Returns the ids that engines give the image, without and with containerd. */
export const idsOf = (image: LayeredImage): string[] =>
  [image.config, manifestOf(image)].map((text) => blobOf(text).digest);

/** Returns the archive as a stream, which fails if a stream from `read` fails. */
export function layeredArchive<Layer extends Blob>(
  image: LayeredImage<Layer>,
  sent: readonly Layer[],
  read: (layer: Layer) => AsyncIterable<Buffer>,
): Readable {
  const { names, config, layers } = image;
  const manifest = manifestOf(image);
  const { os, architecture, variant } = JSON.parse(config) as Record<string, unknown>;
  const manifests = names.map((name) => ({
    ...described(TYPES.manifest, blobOf(manifest)),
    platform: { os, architecture, variant },
    annotations: { 'io.containerd.image.name': name },
  }));
  const files = new Map(sent.map((layer) => [pathOf(layer), layer]));
  const listed = { Config: pathOf(blobOf(config)), RepoTags: names, Layers: layers.map(pathOf) };
  return writeTar(async (add) => {
    for (const [name, layer] of files) await add({ name, size: layer.size, content: read(layer) });
    for (const text of [config, manifest]) await add(textFile(pathOf(blobOf(text)), text));
    await add(textFile('oci-layout', JSON.stringify({ imageLayoutVersion: '1.0.0' })));
    await add(textFile('index.json', JSON.stringify({ schemaVersion: 2, manifests })));
    await add(textFile(MANIFEST, JSON.stringify([listed])));
  });
}
