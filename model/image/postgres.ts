/** Facts about PostgreSQL images: from their configuration, or else from their names. */
import { POSTGRES } from '../../lib/programs.js';
import type { ImageVolumes } from '../../proto/gen/swarm/v1/ImageVolumes.js';
import type { Libc } from './libc.js';
import { toFullImageName, withoutDigest, withTag } from './reference.js';

/** The pattern for the major version in a tag, by the last component of the repository. Images begin with version 8. */
const MAJOR_IN_TAG = new Map([
  ['postgres', /^([89]|[1-9]\d)(?:$|[.-]|beta|rc)/],
  ['postgis', /^([89]|[1-9]\d)(?:$|[.-]|beta|rc)/],
  ['pgvector', /\bpg(\d\d)\b/],
  ['timescaledb', /\bpg(\d\d)\b/],
]);

/** The official image, and those that the extensions' authors build on it. Namesakes keep their data elsewhere. */
const OFFICIAL_REPOSITORIES = new Set([
  'docker.io/library/postgres',
  'public.ecr.aws/docker/library/postgres',
  'mirror.gcr.io/library/postgres',
  'docker.io/postgis/postgis',
  'docker.io/pgvector/pgvector',
  'docker.io/timescale/timescaledb',
]);

export const [POSTGRES_HOME] = POSTGRES.dataPaths;

function splitNameAndTag(image: string): { name: string; tag: string } {
  const [, name = '', tag = ''] = /([^/:]+):([^/:]+)$/.exec(withTag(withoutDigest(image))) ?? [];
  return { name, tag };
}

/**
 * Returns the version that the tag suggests, or `floating` for a tag such as "latest", which follows new major versions.
 * Returns undefined if the tag suggests none, or the name is not one of PostgreSQL.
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

/** The VOLUME of the official image up to version 17. */
export const LEGACY_POSTGRES_DATA = `${POSTGRES_HOME}/data`;

/** Returns the VOLUME that the official image declares. */
export const getPostgresVolumePath = (major: number): string => (major < 18 ? LEGACY_POSTGRES_DATA : POSTGRES_HOME);

/** Returns the PGDATA of the official image. */
export const getPostgresDataPath = (major: number): string =>
  major < 18 ? LEGACY_POSTGRES_DATA : `${POSTGRES_HOME}/${major}/docker`;

export const isOfficialPostgres = (image: string): boolean =>
  OFFICIAL_REPOSITORIES.has(toFullImageName(withoutDigest(image)).replace(/:[^:]*$/, ''));

/** Returns what an official image declares, for a plan that cannot read it. */
export function inferPostgresSummary(image: string): ImageVolumes | undefined {
  const major = parsePostgresMajor(image);
  if (typeof major !== 'number' || !isOfficialPostgres(image)) return undefined;
  return {
    image,
    targets: [getPostgresVolumePath(major)],
    check_interval: 0,
    check_start_period: 0,
    is_exact: false,
    stop_signal: '',
    postgres_data: getPostgresDataPath(major),
    postgres_major: major,
  };
}
