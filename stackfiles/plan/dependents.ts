/** What `docker compose up` would restart or run again, and a deploy leaves alone since it has not changed. */
import { formatShortList } from '../../lib/short-list.js';
import { isSameTaskTemplate } from '../../model/revision/version.js';
import { ignoreRestartAfterSuccess } from '../../model/task/up-to-date.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import type { TaskSpec } from '../../proto/types.js';
import type { PlanOperation, ServiceOperation } from './operations.js';

const replacesTasks = (before: TaskSpec, after: TaskSpec): boolean =>
  !isSameTaskTemplate(ignoreRestartAfterSuccess(after, before), after);

const listReplacingUpdates = (operations: readonly PlanOperation[]): ServiceOperation[] =>
  operations
    .filter((operation) => operation.kind === 'service')
    .filter(
      ({ action, current, spec }) =>
        action === 'update' && current && spec && replacesTasks(current.spec.task_template, spec.task_template),
    );

/** `restartsWith`: the dependencies with `restart: true`, by the names of services. */
export function listDependentRestartWarnings(
  operations: readonly ServiceOperation[],
  restartsWith: Readonly<Record<string, readonly string[]>> = {},
): Warning[] {
  const replaced = new Set(listReplacingUpdates(operations).map(({ name }) => name));
  const left = operations
    .filter(({ name, current }) => current && !current.stopped && !replaced.has(name))
    .flatMap(({ name }) => (restartsWith[name]?.some((dependency) => replaced.has(dependency)) ? name : []));
  if (left.length === 0) return [];
  return [
    createWarning(
      'dependent_not_restarted',
      `${formatShortList(left)}: "restart: true" in depends_on has no effect. To restart a service after its dependency, use "swarm service update --force"`,
    ),
  ];
}

/** Whether a service gets new tasks that wait for this one to complete, although it does not run again. */
export const isAwaitedWithoutRun = (
  { action, name }: ServiceOperation,
  operations: readonly PlanOperation[],
): boolean =>
  action === 'unchanged' &&
  listReplacingUpdates(operations.filter((operation) => awaitsCompletion(operation, name))).length > 0;

const awaitsCompletion = (operation: PlanOperation, name: string): boolean =>
  operation.kind === 'service' &&
  (operation.spec?.depends_on ?? []).some(({ service, condition }) => service === name && condition === 'completed');
