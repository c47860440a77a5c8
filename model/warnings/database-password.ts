/** Warns when a database's password variable changes. Database images read it only when they initialize the data. */
import type { ContainerSpec, ServiceSpec } from '../../proto/types.js';
import { listPlaceholderNames } from '../variables/placeholders.js';

const INITIAL_PASSWORD = /^(POSTGRES|(MYSQL|MARIADB)(_ROOT)?|MONGO_INITDB_ROOT)_PASSWORD(_FILE)?$/;

export function listDatabasePasswordWarnings(spec: ServiceSpec, before: ServiceSpec): string[] {
  const [old, next] = [before.task_template.container_spec, spec.task_template.container_spec];
  const keepsData = next.mounts.some(
    ({ source, read_only }) => source !== '' && !read_only && old.mounts.some((mount) => mount.source === source),
  );
  const [oldSources, newSources] = [collectPasswordSources(old), collectPasswordSources(next)];
  const changed = [...newSources]
    .filter(([key, source]) => oldSources.has(key) && oldSources.get(key) !== source)
    .map(([key]) => key);
  if (!keepsData || changed.length === 0) return [];
  return [
    `${spec.name}: a new value of ${changed.join(' and ')} does not change the password in an existing database. If the value is new, set it there too, such as with ALTER USER`,
  ];
}

/**
 * Returns, for each password variable, a text that changes whenever the password may have changed. It includes the
 * names of the secrets behind the variable: files that it points to, and values that the cluster stores for the stack
 * (`variables`). Each new version of a secret has another name.
 */
function collectPasswordSources({ env, secrets, variables }: ContainerSpec): Map<string, string> {
  return new Map(
    env.flatMap((entry) => {
      const [key = ''] = entry.split('=', 1);
      if (!INITIAL_PASSWORD.test(key)) return [];
      const files = secrets.filter(({ file }) => file && entry.endsWith(file.name));
      const stored = variables.filter(
        ({ name, in_files }) => listPlaceholderNames(entry).includes(name) || (in_files && files.length > 0),
      );
      return [[key, [entry, ...[...files, ...stored].map(({ secret_name }) => secret_name)].join()] as const];
    }),
  );
}
