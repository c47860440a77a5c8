/**
 * `depends_on`: a list of services, or a mapping from services to the conditions that must hold. This file defines its
 * readers, which turn YAML nodes into values. A reader's `form` describes the accepted syntax, and `withZero` keeps a
 * `false` that would otherwise count as unset.
 */
import { either, empty } from './form.js';
import {
  defineReader,
  field,
  flag,
  ignored,
  isEmptyScalar,
  mapOf,
  oneOf,
  record,
  uniqueNames,
  withZero,
} from './read.js';
import type { ValueReader } from './read.js';

export interface DependsOnConfig {
  condition: 'service_started' | 'service_healthy' | 'service_completed_successfully';
  /** If false, the dependency is ignored when the service does not exist. */
  required: boolean;
  /** For `docker compose` only. In a stack, a service restarts only when its own specification changes. */
  restart: boolean;
}

const dependencyKeys = record({
  condition: field(
    oneOf('service_started', 'service_healthy', 'service_completed_successfully'),
    'What the other service must have reached. Default: `service_started`.',
  ),
  required: field(
    withZero(flag),
    'If false, the other service may be missing, and no request waits for it. Default: true.',
  ),
  restart: ignored(flag, 'A service of a stack restarts only when it changes itself.'),
});
const DEFAULT_DEPENDENCY: DependsOnConfig = { condition: 'service_started', required: true, restart: false };

const dependency: ValueReader<DependsOnConfig> = defineReader(either(dependencyKeys.form, empty), (node, context) => {
  const value = isEmptyScalar(node) ? {} : dependencyKeys(node, context);
  return value && { ...DEFAULT_DEPENDENCY, ...value };
});
const longForm = mapOf(dependency);

export const dependsOn: ValueReader<Record<string, DependsOnConfig>> = defineReader(
  either(uniqueNames.form, longForm.form),
  (node, context) => {
    if (node.kind === 'map') return longForm(node, context);
    const names = uniqueNames(node, context);
    return names && Object.fromEntries(names.map((name) => [name, DEFAULT_DEPENDENCY]));
  },
);

/** Whether the short form can express these dependencies. */
export function fitsShortForm(dependencies: Readonly<Record<string, DependsOnConfig>>): boolean {
  return Object.values(dependencies).every(
    (entry) => entry.condition === 'service_started' && entry.required && !entry.restart,
  );
}
