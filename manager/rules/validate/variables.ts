/**
 * Ensures that a service only uses stored variables of its own stack. A stored variable is a value that the cluster
 * keeps for a stack, in an internal secret whose name contains the stack's and the variable's name. The content of an
 * ordinary secret or config may have a placeholder for such a variable. The node fills it in only if the service lists
 * that variable with `in_files`.
 */
import { readStackLabel } from '../../../model/labels.js';
import { listRouteSecrets } from '../../../model/route/secrets.js';
import { isVariableSecret, parseVariableSecretName } from '../../../model/variables/names.js';
import { listPayloadVariables } from '../../../model/variables/placeholders.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/kinds.js';
import { specError } from './errors.js';

/**
 * Throws INVALID_SPEC. Secrets and configs that are not stored yet are not checked. "Payload" stands for a secret or a
 * config.
 */
export function checkVariables(view: StoreView, spec: ServiceSpec): void {
  const { variables, secrets, configs } = spec.task_template.container_spec;
  for (const { name, secret_name } of variables) {
    const parsedName = parseVariableSecretName(secret_name);
    if (parsedName?.stack !== readStackLabel(spec.labels) || parsedName.name !== name)
      throw specError(`${secret_name} is not a value of the variable ${name} of this service's stack`);
  }
  const secretsAndConfigs = [
    ...[...secrets, ...spec.routes.flatMap(listRouteSecrets)].flatMap(
      ({ secret_id }) => view.secrets.get(secret_id) ?? [],
    ),
    ...configs.flatMap(({ config_id }) => view.configs.get(config_id) ?? []),
  ];
  for (const secretOrConfig of secretsAndConfigs) {
    if (isVariableSecret(secretOrConfig))
      throw specError(`${secretOrConfig.spec.name} is a stored variable, not a secret`);
    // Without the variable, the task would use the unexpanded placeholder as its password.
    const missingVariable = listPayloadVariables(secretOrConfig.spec).find(
      (needed) => !variables.some(({ name, in_files }) => in_files && name === needed),
    );
    if (missingVariable !== undefined)
      throw specError(
        `${secretOrConfig.spec.name} is made from the stored variable ${missingVariable}, so only the stack file that defines it can give it to a service`,
      );
  }
}
