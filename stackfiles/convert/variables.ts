/** Gives a service the references to the stored variables that it uses. */
import { variablesNamedBy, variablesOfPayload } from '../../model/variables/placeholders.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import type { StoredVariable } from '../../proto/gen/swarm/v1/StoredVariable.js';
import type { VariableReference } from '../../proto/gen/swarm/v1/VariableReference.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { Project } from '../project.js';
import type { StackObject } from '../stack-specs.js';

export const referenceTo = (
  { name, secret_id, secret_name }: StoredVariable,
  in_files: boolean,
): VariableReference => ({ name, secret_id, secret_name, in_files });

/** `key`: that of the service in the files. `payloads`: the stack's secrets and configs. */
export function withStoredVariables(
  spec: ServiceSpecInput,
  key: string,
  { source }: Project,
  payloads: readonly StackObject[],
): ServiceSpecInput {
  if (source.stored.isEmpty) return spec;
  const container = makeServiceSpec(spec).task_template.container_spec;
  const granted = {
    secret: container.secrets.map(({ secret_name }) => secret_name),
    config: container.configs.map(({ config_name }) => config_name),
  };
  const inFiles = payloads.filter(({ kind, name }) => granted[kind].includes(name)).flatMap(variablesOfPayload);
  const variables = [...new Set([...variablesNamedBy(container), ...inFiles])]
    .sort()
    .flatMap((name) => source.stored.get(name) ?? [])
    .map((variable) => referenceTo(variable, inFiles.includes(variable.name)));
  return {
    ...spec,
    environment_recipe: source.uses.recipes.get(key) ?? null,
    task_template: { ...spec.task_template, container_spec: { ...spec.task_template?.container_spec, variables } },
  };
}
