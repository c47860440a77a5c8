/** What the name of an image tells about the PostgreSQL in it. A plan must know that before any node has the image. */
import { withoutDigest, withTag } from './reference.js';

/** By the last part of the repository's name: where the tag has the major version. All are built on the official image. */
const MAJOR_IN_TAG = new Map([
  ['postgres', /^(\d\d?)(?:$|[.-]|beta|rc)/],
  ['postgis', /^(\d\d?)(?:$|[.-]|beta|rc)/],
  ['pgvector', /\bpg(\d\d)\b/],
  ['timescaledb', /\bpg(\d\d)\b/],
]);

export const POSTGRES_HOME = '/var/lib/postgresql';

/** `floating`: a tag such as "latest", which follows new major versions. Undefined: unknown, or no PostgreSQL. */
export function postgresMajorOf(image: string): number | 'floating' | undefined {
  const [, name = '', tag = ''] = /([^/:]+):([^/:]+)$/.exec(withTag(withoutDigest(image))) ?? [];
  const pattern = MAJOR_IN_TAG.get(name);
  if (!pattern) return undefined;
  const major = pattern.exec(tag)?.[1];
  if (major !== undefined) return Number(major);
  return /^([a-z]+|alpine[\d.]+)$/.test(tag) ? 'floating' : undefined;
}

/** Returns the VOLUME of the official image. */
export const postgresVolumeOf = (major: number): string => (major < 18 ? `${POSTGRES_HOME}/data` : POSTGRES_HOME);
