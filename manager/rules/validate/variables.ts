/** Ensures that a service only uses stored variables of its own stack. */
import { readStackLabel } from '../../../model/labels.js';
import { secretsOfRoute } from '../../../model/route/secrets.js';
import { isVariableValue, valueNameOf } from '../../../model/variables/names.js';
import { variablesOfPayload } from '../../../model/variables/placeholders.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/kinds.js';
import { problem } from './problem.js';

/** Throws INVALID_SPEC. Secrets and configs that are not stored yet pass. */
export function checkVariables(view: StoreView, spec: ServiceSpec): void {
  const { variables, secrets, configs } = spec.task_template.container_spec;
  for (const { name, secret_name } of variables) {
    const value = valueNameOf(secret_name);
    if (value?.stack !== readStackLabel(spec.labels) || value.name !== name)
      throw problem(`${secret_name} is not a value of the variable ${name} of this service's stack`);
  }
  const payloads = [
    ...[...secrets, ...spec.routes.flatMap(secretsOfRoute)].flatMap(
      ({ secret_id }) => view.secrets.get(secret_id) ?? [],
    ),
    ...configs.flatMap(({ config_id }) => view.configs.get(config_id) ?? []),
  ];
  for (const payload of payloads) {
    if (isVariableValue(payload)) throw problem(`${payload.spec.name} is a stored variable, not a secret`);
    // Without the variable, the task would use the unexpanded placeholder as its password.
    const lacking = variablesOfPayload(payload.spec).find(
      (wanted) => !variables.some(({ name, in_files }) => in_files && name === wanted),
    );
    if (lacking !== undefined)
      throw problem(
        `${payload.spec.name} is made from the stored variable ${lacking}, so only the stack file that defines it can give it to a service`,
      );
  }
}
