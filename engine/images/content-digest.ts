/**
 * A digest of all that a container gets from an image: its files and its settings. The id of an image also covers when
 * and where it was built, so two builds without a common cache never have the same.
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
import { readImageArchive } from './archive.js';

/** What is left out. So a field that engines add in future counts as a change. */
const OF_THE_BUILD = {
  image: /^(created|history|id|parent|container|container_config|docker_version|rootfs|config|moby\.buildkit\..*)$/,
  /** The classic builder records the id of the step before. */
  settings: /^Image$/,
  /** Engines use the numbers of users and groups. */
  file: /^(mtime|atime|ctime|LIBARCHIVE\.creationtime|uname|gname)$/,
};

/** A file of the archive: the digest of a layer's files, the text of a configuration, or neither. */
interface Part {
  files?: string;
  text?: string;
}

interface ImageConfig {
  config?: object | null;
  /** The digests of the layers' bytes. */
  rootfs?: { diff_ids?: string[] | null };
}

/** Returns the digest in hex. `archive`: what `docker save` writes for one image. Throws ARCHIVE_UNREADABLE. */
export async function contentDigest(archive: AsyncIterable<Buffer>): Promise<string> {
  const [image, ...more] = await readImageArchive(archive, readPart);
  if (image?.config.text === undefined || more.length > 0)
    throw swarmError('ARCHIVE_UNREADABLE', { why: 'it does not have the configuration of exactly one image' });
  const config = JSON.parse(image.config.text) as ImageConfig;
  const content = [
    fieldsOf(config, OF_THE_BUILD.image),
    fieldsOf(config.config ?? {}, OF_THE_BUILD.settings),
    (config.rootfs?.diff_ids ?? []).map((exact, index) => image.layers[index]?.files ?? exact),
  ];
  return createHash('sha256').update(JSON.stringify(content, withSortedKeys)).digest('hex');
}

/** Builders differ in the empty fields that they leave out. */
const fieldsOf = (object: object, leftOut: RegExp): object =>
  Object.fromEntries(Object.entries(object).filter(([key, value]) => !leftOut.test(key) && !isEmpty(value)));

const isEmpty = (value: unknown): boolean =>
  value === '' || value === false || (typeof value === 'object' && Object.keys(value ?? {}).length === 0);

function withSortedKeys(_: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** A layer that we cannot read, such as one in zstd, counts with its exact bytes. */
async function readPart({ size, content }: TarEntry): Promise<Part> {
  const [head, whole] = await peek(content, BLOCK);
  try {
    if (isHeader(head.subarray(0, BLOCK))) return { files: await filesDigest(whole) };
    if (head.subarray(0, GZIP.length).equals(GZIP))
      return { files: await filesDigest(pipeline(whole, createGunzip(), () => undefined)) };
  } catch (error) {
    if (hasCode(error, 'ARCHIVE_UNREADABLE')) return {};
    throw error;
  }
  const isJson = head.toString('latin1', 0, 1) === '{' && size <= limits.image_answer_bytes_max;
  return isJson ? { text: await text(whole) } : {};
}

async function filesDigest(layer: AsyncIterable<Buffer>): Promise<string> {
  const hash = createHash('sha256');
  for await (const { content, records, ...header } of tarEntries(layer)) {
    const attributes = Object.fromEntries([...records].filter(([key]) => !OF_THE_BUILD.file.test(key)));
    hash.update(JSON.stringify([header, attributes], withSortedKeys));
    for await (const piece of content) hash.update(piece);
  }
  return hash.digest('hex');
}
