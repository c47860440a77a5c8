/** Warns if a new PostgreSQL image cannot read the data files of the old image, or uses a different text collation. */
import type { ContainerSpec, ServiceSpec } from '../../proto/types.js';
import { libcWarning } from '../image/libc.js';
import { POSTGRES_HOME, postgresLibcOf, postgresMajorOf, postgresVolumeOf } from '../image/postgres.js';
import { digestOf, withoutDigest } from '../image/reference.js';
import { placeholdersIn } from '../variables/placeholders.js';
import { isWithin } from '../volume/shadows.js';

const STEPS = 'docs/guides/postgres-upgrade.md has the steps';

export function postgresVersionWarnings(spec: ServiceSpec, before: ServiceSpec): string[] {
  const [old, next] = [before.task_template.container_spec, spec.task_template.container_spec];
  const [from, to] = [postgresMajorOf(old.image), postgresMajorOf(next.image)];
  if (from === undefined || to === undefined || isSameImage(old.image, next.image)) return [];
  const data = dataSourcesOf(old).find((source) => next.mounts.some((mount) => mount.source === source));
  if (data === undefined) return [];
  const libc = libcWarning(postgresLibcOf(old.image), postgresLibcOf(next.image));
  const sorting = libc === '' ? [] : [`${spec.name}: ${libc}`];
  if (from === 'floating' || to === 'floating')
    return [
      `${spec.name}: ${withoutDigest((to === 'floating' ? next : old).image)} names no major version of PostgreSQL, so the new image may not read the data in ${data}. ` +
        'Use a tag with the major version that runs now, which the file PG_VERSION in its data names',
      ...sorting,
    ];
  if (from === to) return sorting;
  const path = postgresVolumeOf(to);
  const mount = path === postgresVolumeOf(from) ? '' : `, mounted at ${path}`;
  return [
    `${spec.name}: PostgreSQL ${to} cannot read data that version ${from} has written to ${data}, so it would fail to start, or start empty. ` +
      `Dump the data first, and load it into a new volume${mount}: ${STEPS}`,
  ];
}

const isSameImage = (a: string, b: string): boolean => a === b || (digestOf(a) !== '' && digestOf(a) === digestOf(b));

/**
 * Returns the sources of the mounts with the data directory. A service that only uses the image's client programs has
 * none.
 */
function dataSourcesOf({ env, mounts }: ContainerSpec): string[] {
  const folder = env.findLast((variable) => variable.startsWith('PGDATA='))?.slice('PGDATA='.length);
  const isUnknown = placeholdersIn(folder ?? '').length > 0;
  return mounts
    .filter(({ source, read_only }) => source !== '' && !read_only)
    .filter(({ target }) => isUnknown || (folder ? isWithin(folder, target) : isWithin(target, POSTGRES_HOME)))
    .map(({ source }) => source);
}
