import { listAccountSources, toVariableValues } from '../../model/questions/database-passwords.js';
import type { UnstoredValues } from '../../proto/gen/swarm/v1/UnstoredValues.js';
import type { VariableSetting } from '../../proto/gen/swarm/v1/VariableSetting.js';
import { listPlannedSpecs, type DeployPlan } from '../../stackfiles/plan/operations.js';

/** Returns the logins of databases that the managers do not have yet, so that a preview can try them. */
export function selectUnstoredValues(plan: DeployPlan, settings: readonly VariableSetting[]): UnstoredValues {
  const sources = listPlannedSpecs(plan).flatMap(({ task_template }) =>
    listAccountSources(task_template.container_spec),
  );
  const variableNames = new Set(sources.flatMap(({ variables }) => variables.map(({ name }) => name)));
  const secretNames = new Set(sources.map(({ secret }) => secret?.secret_name));
  const secrets = plan.operations.flatMap((operation) =>
    operation.kind === 'secret' && operation.action === 'create' && secretNames.has(operation.name)
      ? [[operation.name, operation.spec.data.toString()] as const]
      : [],
  );
  return {
    variables: toVariableValues(settings.filter(({ name }) => variableNames.has(name))),
    secrets: Object.fromEntries(secrets),
  };
}
