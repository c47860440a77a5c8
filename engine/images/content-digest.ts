/**
 * Computes the content digest of an image: a hash of all that a container gets from it, i.e. its files and settings.
 * The image id also covers when and where the image was built, so two builds without a shared cache never have the same
 * id.
 */
import { createHash } from 'node:crypto';
import { pipeline } from 'node:stream';
import { text } from 'node:stream/consumers';
import { createGunzip } from 'node:zlib';
import { hasCode, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { readTarEntries, type TarEntry } from '../archives/tar-entries.js';
import { BLOCK_BYTES, isHeader } from '../archives/tar-header.js';
import { GZIP_MAGIC, peek } from '../archives/peek.js';
import { readImageArchive, type SavedImage } from './archive.js';

/** Matches a JSON string, and the colon after it if the string is a key. */
const JSON_STRING = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?/g;

/**
 * Build metadata, which the digest omits. This is a denylist, so a field that engines add in future counts as a change.
 */
const IGNORED_KEYS = {
  image: /^(created|history|id|parent|container|container_config|docker_version|rootfs|config|moby\.buildkit\..*)$/,
  /** The classic builder records the image id of the previous step. */
  settings: /^Image$/,
  /** User and group names are ignored, since engines use the numeric ids. */
  file: /^(mtime|atime|ctime|LIBARCHIVE\.creationtime|uname|gname)$/,
};

/** A file of the archive: a layer, a configuration, or neither. */
export interface ImageArchivePart {
  /** For a layer: `files` is the digest of its files without build metadata, `bytes` that of its uncompressed bytes. */
  files?: string;
  bytes?: string;
  /** For a configuration: its JSON text. */
  text?: string;
}

interface ImageConfig {
  config?: object | null;
  /** The digests of the layers' bytes. */
  rootfs?: { diff_ids?: string[] | null };
}

/** The id of the layer that builders create for a step that changes no file: two blocks of zeros. */
export const EMPTY_LAYER = `sha256:${createHash('sha256')
  .update(Buffer.alloc(2 * BLOCK_BYTES))
  .digest('hex')}`;
const EMPTY_FILES_DIGEST = createHash('sha256').digest('hex');

/** Returns the digest in hex. `archive`: what `docker save` writes for one image. Throws ARCHIVE_UNREADABLE. */
export async function computeContentDigest(archive: AsyncIterable<Buffer>): Promise<string> {
  const [image, ...otherImages] = await readImageArchive(archive, createContentReader());
  if (image?.config.text === undefined || otherImages.length > 0)
    throw swarmError('ARCHIVE_UNREADABLE', { why: 'it does not have the configuration of exactly one image' });
  return computeDigestFromParts(image.config.text, image.layers);
}

/** Computes the content digest from the configuration, and the result of `createContentReader` for each layer. */
export function computeDigestFromParts(configText: string, layers: readonly ImageArchivePart[]): string {
  const config = JSON.parse(configText) as ImageConfig;
  const digests = (config.rootfs?.diff_ids ?? []).map((diffId, index) => layers[index]?.files ?? diffId);
  return computeDigests(config, [digests]).join();
}

/**
 * Returns every content digest that the build host may have computed for this untrusted image. There are several,
 * because the build host may have been unable to read some of the lowest layers, and then hashed their ids instead of
 * their files. Returns none if an engine could find different content in the archive than we do.
 */
export function listPossibleContentDigests(image: SavedImage<ImageArchivePart>): string[] {
  const { config, ids } = parseConfig(image.config.text ?? '') ?? {};
  if (!config || !ids) return [];
  // Each layer's id must match the content of its file in the archive, because an engine that already has a layer with
  // that id uses its own and ignores the file.
  const matchesContent = (id: string, index: number): boolean =>
    id.startsWith('sha256:') && id === (image.layers[index]?.bytes ?? id);
  if (!ids.every(matchesContent)) return [];
  const fileDigests = ids.map((id, index) => (id === EMPTY_LAYER ? EMPTY_FILES_DIGEST : image.layers[index]?.files));
  // The host that built the image could read an empty layer only if it was compressed, and otherwise hashed its id. So
  // try both variants.
  const layerLists = [
    fileDigests,
    fileDigests.map((files) => (files === EMPTY_FILES_DIGEST ? undefined : files)),
  ].flatMap((files) =>
    [...Array(ids.length + 1).keys()].map((unreadableCount) =>
      ids.map((id, i) => (i < unreadableCount ? id : (files[i] ?? id))),
    ),
  );
  return [...new Set(computeDigests(config, layerLists))];
}

/** Returns the layer ids in an untrusted image configuration, or undefined if an engine might read different ids. */
export const parseLayerIds = (configText: string): string[] | undefined => parseConfig(configText)?.ids;

function parseConfig(text: string): { config: ImageConfig; ids: string[] } | undefined {
  try {
    const config = JSON.parse(text) as ImageConfig;
    const ids: unknown = config.rootfs?.diff_ids ?? [];
    if (!Array.isArray(ids) || ids.length > limits.image_layers_max) return undefined;
    const structs = [config, config.config ?? {}, config.rootfs ?? {}];
    return isUnambiguous(text, config, structs) ? { config, ids: ids.map(String) } : undefined;
  } catch {
    return undefined; // not a JSON object
  }
}

/** Returns a digest of the JSON of [fields, settings, layers] for each list of layers. */
function computeDigests(config: ImageConfig, layerLists: readonly string[][]): string[] {
  const fields = [
    pickSignificantFields(config, IGNORED_KEYS.image),
    pickSignificantFields(config.config ?? {}, IGNORED_KEYS.settings),
  ];
  const prefixHash = createHash('sha256').update(JSON.stringify(fields, withSortedKeys).slice(0, -1));
  return layerLists.map((layers) =>
    prefixHash
      .copy()
      .update(`,${JSON.stringify(layers)}]`)
      .digest('hex'),
  );
}

/** Also drops empty fields, since builders differ in which of them they omit. */
const pickSignificantFields = (object: object, ignored: RegExp): object =>
  Object.fromEntries(Object.entries(object).filter(([key, value]) => !ignored.test(key) && !isEmpty(value)));

const isEmpty = (value: unknown): boolean =>
  value === '' || value === false || (typeof value === 'object' && Object.keys(value ?? {}).length === 0);

function withSortedKeys(_: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/**
 * Returns a reader for the files of one archive. A layer that it cannot read, such as a zstd layer, gives an empty
 * result, and is then represented by its id in the digest.
 */
export function createContentReader(): (file: TarEntry) => Promise<ImageArchivePart> {
  let remainingBytes: number = limits.image_answer_bytes_max;
  return async ({ size, content }) => {
    const [head, stream] = await peek(content, BLOCK_BYTES);
    const tar = toTarStream(head, stream);
    if (tar) return (await readLayer(tar).catch(ignoreUnreadable)) ?? {};
    if (head.toString('latin1', 0, 1) !== '{' || size > remainingBytes) return {};
    remainingBytes -= size;
    return { text: await text(stream) };
  };
}

/** Computes only `ImageArchivePart.files` for a layer, which takes half as long as `createContentReader`. */
export async function computeLayerFilesDigest(layer: AsyncIterable<Buffer>): Promise<string | undefined> {
  const tar = toTarStream(...(await peek(layer, BLOCK_BYTES)));
  return tar && computeFilesDigest(tar).catch(ignoreUnreadable);
}

/** Decompresses the file if necessary. Returns undefined if it is neither tar nor gzip. */
function toTarStream(head: Buffer, stream: AsyncIterable<Buffer>): AsyncIterable<Buffer> | undefined {
  if (isHeader(head.subarray(0, BLOCK_BYTES))) return stream;
  return head.subarray(0, GZIP_MAGIC.length).equals(GZIP_MAGIC)
    ? pipeline(stream, createGunzip(), () => undefined)
    : undefined;
}

function ignoreUnreadable(error: unknown): undefined {
  if (!hasCode(error, 'ARCHIVE_UNREADABLE')) throw error;
}

async function readLayer(layer: AsyncIterable<Buffer>): Promise<ImageArchivePart> {
  const hash = createHash('sha256');
  async function* hashChunks(): AsyncGenerator<Buffer> {
    for await (const chunk of layer) {
      hash.update(chunk);
      yield chunk;
    }
  }
  return { files: await computeFilesDigest(hashChunks()), bytes: `sha256:${hash.digest('hex')}` };
}

/** `layer` must be uncompressed. Throws ARCHIVE_UNREADABLE. */
export async function computeFilesDigest(layer: AsyncIterable<Buffer>): Promise<string> {
  const hash = createHash('sha256');
  for await (const { content, records, ...header } of readTarEntries(layer)) {
    const attributes = Object.fromEntries([...records].filter(([key]) => !IGNORED_KEYS.file.test(key)));
    hash.update(JSON.stringify([header, attributes], withSortedKeys));
    for await (const chunk of content) hash.update(chunk);
  }
  return hash.digest('hex');
}

/**
 * Whether an engine is sure to parse an image configuration as we do.
 *
 * For duplicate keys, we take the last value, while Go merges the values. Go also matches keys case-insensitively.
 * `structs`: the objects in `parsed` whose empty fields the digest ignores, so that a key in a different case could
 * hide there.
 */
function isUnambiguous(text: string, parsed: unknown, structs: readonly object[]): boolean {
  const isUnique = (keys: string[]): boolean =>
    new Set(keys.map((key) => key.toUpperCase().toLowerCase())).size === keys.length;
  return countKeys(text) === countKeys(JSON.stringify(parsed)) && structs.map(Object.keys).every(isUnique);
}

const countKeys = (json: string): number => [...json.matchAll(JSON_STRING)].filter(([, , colon]) => colon).length;
