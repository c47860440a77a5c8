/**
 * Connects services to stored variables: values that the cluster keeps for a stack. Specifications contain placeholders
 * for them, which nodes fill in. A plain variable can be read here; a sealed variable is secret, and only tasks get its
 * value. A `Project` is the loaded stack files, and its `source.stored` has the stack's stored variables.
 */
import { fillDecidingValues } from '../../model/variables/deciding-values.js';
import { fillPlaceholders, collectVariableNames, listPayloadVariables } from '../../model/variables/placeholders.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import type { StoredVariable } from '../../proto/gen/swarm/v1/StoredVariable.js';
import type { VariableReference } from '../../proto/gen/swarm/v1/VariableReference.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import type { Project } from '../project.js';
import type { ServiceConfig } from '../schema/service.js';
import type { StackObject } from '../stack-specs.js';

export const toVariableReference = (
  { name, secret_id, secret_name }: StoredVariable,
  in_files: boolean,
): VariableReference => ({ name, secret_id, secret_name, in_files });

/**
 * Returns the service with the values of plain variables, for rules that inspect its command or environment. The
 * remaining placeholders are those of sealed variables.
 */
export function fillPlainValues(service: ServiceConfig, { source: { stored } }: Project): ServiceConfig {
  if (stored.isEmpty) return service;
  const { command, environment = {} } = service;
  const entries = Object.entries(environment).map(
    ([key, text]) => [key, text && stored.withPlainValues(text)] as const,
  );
  return {
    ...service,
    environment: Object.fromEntries(entries),
    ...(command && { command: command.map((arg) => stored.withPlainValues(arg)) }),
  };
}

/**
 * Fills in the placeholders of a specification. The result must not be deployed, since a node would interpret templates
 * and placeholders in the values.
 */
export function fillServiceTexts(spec: ServiceSpec, findValue: (name: string) => string | undefined): ServiceSpec {
  const { container_spec: container } = spec.task_template;
  const { env, command, args, healthcheck } = container;
  const fill = (texts: readonly string[]): string[] => texts.map((text) => fillPlaceholders(text, findValue));
  const container_spec = {
    ...container,
    env: fill(env),
    command: fill(command),
    args: fill(args),
    healthcheck: healthcheck && { ...healthcheck, test: fill(healthcheck.test) },
  };
  return { ...spec, task_template: { ...spec.task_template, container_spec } };
}

/**
 * Adds references to the stored variables that the service uses. `key`: the service's key in the stack file. A
 * reference is `in_files` if a mounted secret or config has its placeholder. `environment_recipe` records how the stack
 * files compute the service's environment, so that a later change of a variable can recompute it without those files.
 */
export function withStoredVariables(
  spec: ServiceSpecInput,
  key: string,
  { source }: Project,
  secretsAndConfigs: readonly StackObject[],
): ServiceSpecInput {
  if (source.stored.isEmpty) return spec;
  const container = makeServiceSpec(spec).task_template.container_spec;
  const plainValues = source.stored.listPlainValues();
  /**
   * Most fields keep their placeholders. But the managers must read some fields to make decisions, so
   * `fillDecidingValues` puts the values of plain variables into those.
   */
  const inlinedFields = fillDecidingValues(container, (name) => plainValues.get(name));
  const mountedNames = {
    secret: container.secrets.map(({ secret_name }) => secret_name),
    config: container.configs.map(({ config_name }) => config_name),
  };
  const namesInFiles = secretsAndConfigs
    .filter(({ kind, name }) => mountedNames[kind].includes(name))
    .flatMap(listPayloadVariables);
  // A variable keeps its reference even if its value is inlined, so that a rollback can restore it.
  const variables = [...new Set([...collectVariableNames(container), ...namesInFiles])]
    .sort()
    .flatMap((name) => source.stored.get(name) ?? [])
    .map((variable) => toVariableReference(variable, namesInFiles.includes(variable.name)));
  return {
    ...spec,
    environment_recipe: source.uses.recipes.get(key) ?? null,
    task_template: {
      ...spec.task_template,
      container_spec: { ...spec.task_template?.container_spec, ...inlinedFields, variables },
    },
  };
}
