/**
 * Warns if a new PostgreSQL image cannot read the data files of the old image, or uses a different text collation
 * (which depends on the image's C library). An image's version is `floating` if its tag names no major version, as with
 * "latest".
 */
import type { ContainerSpec, ServiceSpec } from '../../proto/types.js';
import { formatLibcWarning } from '../image/libc.js';
import { POSTGRES_HOME, inferPostgresLibc, parsePostgresMajor, getPostgresVolumePath } from '../image/postgres.js';
import { getImageDigest, withoutDigest } from '../image/reference.js';
import { listPlaceholderNames } from '../variables/placeholders.js';
import { isWithinFolder } from '../volume/shadows.js';

const UPGRADE_GUIDE_HINT = 'docs/guides/postgres-upgrade.md has the steps';

export function listPostgresVersionWarnings(spec: ServiceSpec, before: ServiceSpec): string[] {
  const [old, next] = [before.task_template.container_spec, spec.task_template.container_spec];
  const [oldMajor, newMajor] = [parsePostgresMajor(old.image), parsePostgresMajor(next.image)];
  if (oldMajor === undefined || newMajor === undefined || isSameImage(old.image, next.image)) return [];
  const dataSource = listDataMountSources(old).find((source) => next.mounts.some((mount) => mount.source === source));
  if (dataSource === undefined) return [];
  const libcWarning = formatLibcWarning(inferPostgresLibc(old.image), inferPostgresLibc(next.image));
  const collationWarnings = libcWarning === '' ? [] : [`${spec.name}: ${libcWarning}`];
  if (oldMajor === 'floating' || newMajor === 'floating')
    return [
      `${spec.name}: ${withoutDigest((newMajor === 'floating' ? next : old).image)} names no major version of PostgreSQL, so the new image may not read the data in ${dataSource}. ` +
        'Use a tag with the major version that runs now, which the file PG_VERSION in its data names',
      ...collationWarnings,
    ];
  if (oldMajor === newMajor) return collationWarnings;
  const path = getPostgresVolumePath(newMajor);
  const mount = path === getPostgresVolumePath(oldMajor) ? '' : `, mounted at ${path}`;
  return [
    `${spec.name}: PostgreSQL ${newMajor} cannot read data that version ${oldMajor} has written to ${dataSource}, so it would fail to start, or start empty. ` +
      `Dump the data first, and load it into a new volume${mount}: ${UPGRADE_GUIDE_HINT}`,
  ];
}

const isSameImage = (a: string, b: string): boolean =>
  a === b || (getImageDigest(a) !== '' && getImageDigest(a) === getImageDigest(b));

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
