/** What the name of an image tells about the PostgreSQL in it. A plan must know that before any node has the image. */
import type { Libc } from './libc.js';
import { withoutDigest, withTag } from './reference.js';

/** By the last part of the repository's name: where the tag has the major version. All are laid out like the official image. */
const MAJOR_IN_TAG = new Map([
  ['postgres', /^(\d\d?)(?:$|[.-]|beta|rc)/],
  ['postgis', /^(\d\d?)(?:$|[.-]|beta|rc)/],
  ['pgvector', /\bpg(\d\d)\b/],
  ['timescaledb', /\bpg(\d\d)\b/],
]);

export const POSTGRES_HOME = '/var/lib/postgresql';

function partsOf(image: string): { name: string; tag: string } {
  const [, name = '', tag = ''] = /([^/:]+):([^/:]+)$/.exec(withTag(withoutDigest(image))) ?? [];
  return { name, tag };
}

/** `floating`: a tag such as "latest", which follows new major versions. Undefined: unknown, or no PostgreSQL. */
export function postgresMajorOf(image: string): number | 'floating' | undefined {
  const { name, tag } = partsOf(image);
  const pattern = MAJOR_IN_TAG.get(name);
  if (!pattern) return undefined;
  const major = pattern.exec(tag)?.[1];
  if (major !== undefined) return Number(major);
  return /^([a-z]+|alpine[\d.]+)$/.test(tag) ? 'floating' : undefined;
}

/** Undefined: it is no PostgreSQL, or has only a digest. TimescaleDB is built on Alpine, though its tags do not say so. */
export function postgresLibcOf(image: string): Libc | undefined {
  const { name, tag } = partsOf(image);
  if (!MAJOR_IN_TAG.has(name) || image.includes(`${name}@`)) return undefined;
  return name === 'timescaledb' || tag.includes('alpine') ? 'musl' : 'glibc';
}

/** Returns the VOLUME of the official image. */
export const postgresVolumeOf = (major: number): string => (major < 18 ? `${POSTGRES_HOME}/data` : POSTGRES_HOME);
