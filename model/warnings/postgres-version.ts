/**
 * Asks if a new PostgreSQL image cannot read the data files of the old image, or uses a different text collation
 * (which depends on the image's C library). An image's version is `floating` if its tag names no major version, as with
 * "latest".
 */
import type { ContainerSpec, ServiceSpec } from '../../proto/types.js';
import type { ImageSummaries } from '../image/config.js';
import { formatLibcWarning } from '../image/libc.js';
import { POSTGRES_HOME, inferPostgresLibc, isOfficialPostgres, parsePostgresMajor } from '../image/postgres.js';
import { isIdenticalImage, withoutDigest } from '../image/reference.js';
import { createQuestion, type Question } from '../questions/question.js';
import { listPlaceholderNames } from '../variables/placeholders.js';
import { normalizeMountTarget } from '../volume/anonymous.js';
import { isWithinFolder } from '../volume/shadows.js';

const UPGRADE_GUIDE_HINT = 'docs/guides/postgres-upgrade.md has the steps';

interface PostgresImage {
  name: string;
  major: number | 'floating';
  /** Only the tag of an unofficial image suggests the version. */
  isGuess: boolean;
}

function identifyPostgres(name: string, images: ImageSummaries): PostgresImage | undefined {
  const summary = images.get(name);
  if (summary?.is_exact && summary.postgres_major > 0) return { name, major: summary.postgres_major, isGuess: false };
  const major = parsePostgresMajor(name);
  return major === undefined ? undefined : { name, major, isGuess: !isOfficialPostgres(name) };
}

/** Returns undefined unless another PostgreSQL image gets the data of the old one, which is in `source`. */
function findImageChange(
  { task_template: { container_spec: container } }: ServiceSpec,
  { task_template: { container_spec: former } }: ServiceSpec,
  images: ImageSummaries,
): { old: PostgresImage; next: PostgresImage; source: string } | undefined {
  const [old, next] = [former, container].map(({ image }) => identifyPostgres(image, images));
  if (!old || !next || isIdenticalImage(old.name, next.name)) return undefined;
  const source = listDataMountSources(former).find((one) => container.mounts.some((mount) => mount.source === one));
  return source === undefined ? undefined : { old, next, source };
}

export const listPostgresImageQuestions = (
  spec: ServiceSpec,
  before: ServiceSpec,
  images: ImageSummaries,
): Question[] =>
  [...describeVersionChange(spec, before, images), ...describeCollationChange(spec, before, images)].map((text) =>
    createQuestion('INCOMPATIBLE_DATA', [spec.name], text),
  );

function describeVersionChange(spec: ServiceSpec, before: ServiceSpec, images: ImageSummaries): string[] {
  const change = findImageChange(spec, before, images);
  if (!change) return [];
  const { old, next, source } = change;
  const floating = [next, old].find(({ major }) => major === 'floating');
  if (floating)
    return [
      `${spec.name}: ${withoutDigest(floating.name)} names no major version of PostgreSQL, so the new image may not read the data in ${source}. ` +
        'Use a tag with the major version that runs now, which the file PG_VERSION in its data names',
    ];
  if (old.major === next.major) return [];
  const [oldPath, path] = [old, next].map(({ name }) => images.get(name)?.targets.map(normalizeMountTarget).join());
  const mount = path === POSTGRES_HOME && path !== oldPath ? `, mounted at ${path}` : '';
  const condition = old.isGuess || next.isGuess ? 'if the tags name major versions, ' : '';
  return [
    `${spec.name}: ${condition}PostgreSQL ${next.major} cannot read data that version ${old.major} has written to ${source}, so it would fail to start, or start empty. ` +
      `Dump the data first, and load it into a new volume${mount}: ${UPGRADE_GUIDE_HINT}`,
  ];
}

/** A dump into another major version builds new indexes anyway. */
function describeCollationChange(spec: ServiceSpec, before: ServiceSpec, images: ImageSummaries): string[] {
  const change = findImageChange(spec, before, images);
  if (!change) return [];
  const { old, next } = change;
  if (old.major !== next.major && old.major !== 'floating' && next.major !== 'floating') return [];
  const warning = formatLibcWarning(inferPostgresLibc(old.name), inferPostgresLibc(next.name));
  return warning === '' ? [] : [`${spec.name}: ${warning}`];
}

/**
 * Returns the sources of the mounts with the data directory. A service that only uses the image's client programs has
 * none. If PGDATA has a placeholder for a secret value, the directory is unknown, so every writable mount counts.
 */
function listDataMountSources({ env, mounts }: ContainerSpec): string[] {
  const folder = env.findLast((variable) => variable.startsWith('PGDATA='))?.slice('PGDATA='.length);
  const isUnknown = listPlaceholderNames(folder ?? '').length > 0;
  return mounts
    .filter(({ source, read_only }) => source !== '' && !read_only)
    .filter(
      ({ target }) => isUnknown || (folder ? isWithinFolder(folder, target) : isWithinFolder(target, POSTGRES_HOME)),
    )
    .map(({ source }) => source);
}
