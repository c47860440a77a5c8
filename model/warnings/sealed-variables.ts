import type { ServiceSpec } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import {
  formatSealedVariableAdvice,
  describeSealedVariables,
  findHidingVariables,
} from '../variables/deciding-values.js';
import { createWarning, type Warning } from './warning.js';

/**
 * The cluster can store variables for a stack. A "sealed" one is secret: the specification has only a placeholder,
 * which the task's node replaces with the value. The managers read a database's command and environment to learn where
 * it has its data. They use that to keep a second server away from the data, and to choose how to back it up. This
 * function warns if such a placeholder hides that location.
 */
export function listSealedVariableWarnings({
  name,
  labels,
  task_template: { container_spec: container },
}: ServiceSpec): Warning[] {
  const hasData = container.mounts.some(({ source, read_only }) => source !== '' && !read_only);
  const sealed = hasData && container.variables.length > 0 ? findHidingVariables(container) : [];
  if (sealed.length === 0) return [];
  return [
    createWarning(
      'sealed_data_location',
      `${name}: ${describeSealedVariables(sealed)}, so the swarm cannot tell where the database has its data. ` +
        `It may not keep a second server away from it, or choose the best backup method. ${formatSealedVariableAdvice(labels[STACK_LABEL] ?? 'STACK', sealed)}`,
    ),
  ];
}
