/** `depends_on`: a list of services, or a mapping from services to the conditions that must hold. */
import { either, empty } from './form.js';
import { accepting, field, flag, ignored, isEmptyScalar, mapOf, oneOf, record, uniqueNames, withZero } from './read.js';
import type { Reader } from './read.js';

export interface Dependency {
  condition: 'service_started' | 'service_healthy' | 'service_completed_successfully';
  /** If false, the dependency is ignored when the service does not exist. */
  required: boolean;
  /** For `docker compose` only. In a stack, a service restarts only when its own specification changes. */
  restart: boolean;
}

const keys = record({
  condition: field(
    oneOf('service_started', 'service_healthy', 'service_completed_successfully'),
    'What the other service must have reached. Default: `service_started`.',
  ),
  required: field(withZero(flag), 'If false, the other service may be missing from the stack. Default: true.'),
  restart: ignored(flag, 'A service of a stack restarts only when it changes itself.'),
});
const byDefault: Dependency = { condition: 'service_started', required: true, restart: false };

const dependency: Reader<Dependency> = accepting(either(keys.form, empty), (node, context) => {
  const read = isEmptyScalar(node) ? {} : keys(node, context);
  return read && { ...byDefault, ...read };
});
const long = mapOf(dependency);

export const dependsOn: Reader<Record<string, Dependency>> = accepting(
  either(uniqueNames.form, long.form),
  (node, context) => {
    if (node.kind === 'map') return long(node, context);
    const names = uniqueNames(node, context);
    return names && Object.fromEntries(names.map((name) => [name, byDefault]));
  },
);

/** Whether the short form can express these dependencies. */
export function isShort(dependencies: Readonly<Record<string, Dependency>>): boolean {
  return Object.values(dependencies).every(
    (one) => one.condition === 'service_started' && one.required && !one.restart,
  );
}
