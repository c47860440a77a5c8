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
import { tarEntries, type TarEntry } from '../archives/tar-entries.js';
import { BLOCK, isHeader } from '../archives/tar-header.js';
import { GZIP, peek } from '../archives/peek.js';
import { readImageArchive, type SavedImage } from './archive.js';

const STRING = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?/g;

/**
 * Build metadata, which the digest omits. This is a denylist, so a field that engines add in future counts as a change.
 */
const OF_THE_BUILD = {
  image: /^(created|history|id|parent|container|container_config|docker_version|rootfs|config|moby\.buildkit\..*)$/,
  /** The classic builder records the image id of the previous step. */
  settings: /^Image$/,
  /** User and group names are ignored, since engines use the numeric ids. */
  file: /^(mtime|atime|ctime|LIBARCHIVE\.creationtime|uname|gname)$/,
};

/** A file of the archive: a layer, a configuration, or neither. */
export interface ContentPart {
  /** For a layer: `files` is the digest of its files without build metadata, `bytes` that of its uncompressed bytes. */
  files?: string;
  bytes?: string;
  text?: string;
}

interface ImageConfig {
  config?: object | null;
  /** The digests of the layers' bytes. */
  rootfs?: { diff_ids?: string[] | null };
}

/** The id of the layer that builders create for a step that changes no file: two blocks of zeros. */
export const EMPTY_LAYER = `sha256:${createHash('sha256')
  .update(Buffer.alloc(2 * BLOCK))
  .digest('hex')}`;
const NO_FILES = createHash('sha256').digest('hex');

/** Returns the digest in hex. `archive`: what `docker save` writes for one image. Throws ARCHIVE_UNREADABLE. */
export async function contentDigest(archive: AsyncIterable<Buffer>): Promise<string> {
  const [image, ...more] = await readImageArchive(archive, contentReader());
  if (image?.config.text === undefined || more.length > 0)
    throw swarmError('ARCHIVE_UNREADABLE', { why: 'it does not have the configuration of exactly one image' });
  return digestOfParts(image.config.text, image.layers);
}

/** Computes the content digest from the configuration, and the result of `createContentReader` for each layer. */
export function digestOfParts(configText: string, layers: readonly ContentPart[]): string {
  const config = JSON.parse(configText) as ImageConfig;
  const digests = (config.rootfs?.diff_ids ?? []).map((exact, index) => layers[index]?.files ?? exact);
  return digestsOf(config, [digests]).join();
}

/**
 * Returns every content digest that an untrusted image may have been given on the host that built it. There are
 * several, since its lowest layers may have been unreadable there, and then counted with their ids. Returns none if an
 * engine could find different content in the archive than we do.
 */
export function provenDigests(image: SavedImage<ContentPart>): string[] {
  const { config, ids } = configIn(image.config.text ?? '') ?? {};
  if (!config || !ids) return [];
  // An engine that already has a layer with this id ignores the file, so the id must match the file's content.
  const isTrue = (id: string, index: number): boolean =>
    id.startsWith('sha256:') && id === (image.layers[index]?.bytes ?? id);
  if (!ids.every(isTrue)) return [];
  const read = ids.map((id, index) => (id === EMPTY_LAYER ? NO_FILES : image.layers[index]?.files));
  // On the building host, a layer without files was readable only if it was compressed. So try both cases.
  const lists = [read, read.map((files) => (files === NO_FILES ? undefined : files))].flatMap((files) =>
    [...Array(ids.length + 1).keys()].map((unread) => ids.map((id, i) => (i < unread ? id : (files[i] ?? id)))),
  );
  return [...new Set(digestsOf(config, lists))];
}

/** Returns the layer ids in an untrusted image configuration, or undefined if an engine might read different ids. */
export const layersIn = (configText: string): string[] | undefined => configIn(configText)?.ids;

function configIn(text: string): { config: ImageConfig; ids: string[] } | undefined {
  try {
    const config = JSON.parse(text) as ImageConfig;
    const ids: unknown = config.rootfs?.diff_ids ?? [];
    if (!Array.isArray(ids) || ids.length > limits.image_layers_max) return undefined;
    const structs = [config, config.config ?? {}, config.rootfs ?? {}];
    return hasOneMeaning(text, config, structs) ? { config, ids: ids.map(String) } : undefined;
  } catch {
    return undefined; // not a JSON object
  }
}

/** Returns a digest of the JSON of [fields, settings, layers] for each list of layers. */
function digestsOf(config: ImageConfig, lists: readonly string[][]): string[] {
  const fields = [fieldsOf(config, OF_THE_BUILD.image), fieldsOf(config.config ?? {}, OF_THE_BUILD.settings)];
  const start = createHash('sha256').update(JSON.stringify(fields, withSortedKeys).slice(0, -1));
  return lists.map((layers) =>
    start
      .copy()
      .update(`,${JSON.stringify(layers)}]`)
      .digest('hex'),
  );
}

/** Also drops empty fields, since builders differ in which of them they omit. */
const fieldsOf = (object: object, leftOut: RegExp): object =>
  Object.fromEntries(Object.entries(object).filter(([key, value]) => !leftOut.test(key) && !isEmpty(value)));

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
export function contentReader(): (file: TarEntry) => Promise<ContentPart> {
  let room: number = limits.image_answer_bytes_max;
  return async ({ size, content }) => {
    const [head, whole] = await peek(content, BLOCK);
    const tar = tarOf(head, whole);
    if (tar) return (await readLayer(tar).catch(unlessUnreadable)) ?? {};
    if (head.toString('latin1', 0, 1) !== '{' || size > room) return {};
    room -= size;
    return { text: await text(whole) };
  };
}

/** Computes only `ContentPart.files` for a layer, which takes half as long as `createContentReader`. */
export async function filesOfLayer(layer: AsyncIterable<Buffer>): Promise<string | undefined> {
  const tar = tarOf(...(await peek(layer, BLOCK)));
  return tar && filesDigest(tar).catch(unlessUnreadable);
}

/** Decompresses the file if necessary. Returns undefined if it is neither tar nor gzip. */
function tarOf(head: Buffer, whole: AsyncIterable<Buffer>): AsyncIterable<Buffer> | undefined {
  if (isHeader(head.subarray(0, BLOCK))) return whole;
  return head.subarray(0, GZIP.length).equals(GZIP) ? pipeline(whole, createGunzip(), () => undefined) : undefined;
}

function unlessUnreadable(error: unknown): undefined {
  if (!hasCode(error, 'ARCHIVE_UNREADABLE')) throw error;
}

async function readLayer(layer: AsyncIterable<Buffer>): Promise<ContentPart> {
  const bytes = createHash('sha256');
  async function* counted(): AsyncGenerator<Buffer> {
    for await (const piece of layer) {
      bytes.update(piece);
      yield piece;
    }
  }
  return { files: await filesDigest(counted()), bytes: `sha256:${bytes.digest('hex')}` };
}

/** `layer` must be uncompressed. Throws ARCHIVE_UNREADABLE. */
export async function filesDigest(layer: AsyncIterable<Buffer>): Promise<string> {
  const files = createHash('sha256');
  for await (const { content, records, ...header } of tarEntries(layer)) {
    const attributes = Object.fromEntries([...records].filter(([key]) => !OF_THE_BUILD.file.test(key)));
    files.update(JSON.stringify([header, attributes], withSortedKeys));
    for await (const piece of content) files.update(piece);
  }
  return files.digest('hex');
}

/**
 * Whether an engine is sure to parse an image configuration as we do.
 *
 * For duplicate keys, we take the last value, while Go merges the values. Go also matches keys case-insensitively.
 * `structs`: the objects in `parsed` whose empty fields the digest ignores, so that a key in a different case could
 * hide there.
 */
function hasOneMeaning(text: string, parsed: unknown, structs: readonly object[]): boolean {
  const isUnique = (keys: string[]): boolean =>
    new Set(keys.map((key) => key.toUpperCase().toLowerCase())).size === keys.length;
  return keysIn(text) === keysIn(JSON.stringify(parsed)) && structs.map(Object.keys).every(isUnique);
}

const keysIn = (json: string): number => [...json.matchAll(STRING)].filter(([, , colon]) => colon).length;
