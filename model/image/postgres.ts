/** Infers facts about PostgreSQL from the name of an image. A deploy plan needs them before any node has the image. */
import type { Libc } from './libc.js';
import { withoutDigest, withTag } from './reference.js';

/**
 * The pattern for the major version in a tag, by the last component of the repository. All these images have the layout
 * of the official image.
 */
const MAJOR_IN_TAG = new Map([
  ['postgres', /^(\d\d?)(?:$|[.-]|beta|rc)/],
  ['postgis', /^(\d\d?)(?:$|[.-]|beta|rc)/],
  ['pgvector', /\bpg(\d\d)\b/],
  ['timescaledb', /\bpg(\d\d)\b/],
]);

export const POSTGRES_HOME = '/var/lib/postgresql';

function splitNameAndTag(image: string): { name: string; tag: string } {
  const [, name = '', tag = ''] = /([^/:]+):([^/:]+)$/.exec(withTag(withoutDigest(image))) ?? [];
  return { name, tag };
}

/**
 * Returns `floating` for a tag such as "latest", which follows new major versions. Returns undefined if the version is
 * unknown, or the image is not PostgreSQL.
 */
export function parsePostgresMajor(image: string): number | 'floating' | undefined {
  const { name, tag } = splitNameAndTag(image);
  const pattern = MAJOR_IN_TAG.get(name);
  if (!pattern) return undefined;
  const major = pattern.exec(tag)?.[1];
  if (major !== undefined) return Number(major);
  return /^([a-z]+|alpine[\d.]+)$/.test(tag) ? 'floating' : undefined;
}

/**
 * Returns undefined if the image is not PostgreSQL, or has a digest but no tag. TimescaleDB is built on Alpine,
 * although its tags do not say so.
 */
export function inferPostgresLibc(image: string): Libc | undefined {
  const { name, tag } = splitNameAndTag(image);
  if (!MAJOR_IN_TAG.has(name) || image.includes(`${name}@`)) return undefined;
  return name === 'timescaledb' || tag.includes('alpine') ? 'musl' : 'glibc';
}

/** Returns the VOLUME that the official image declares. */
export const getPostgresVolumePath = (major: number): string => (major < 18 ? `${POSTGRES_HOME}/data` : POSTGRES_HOME);
