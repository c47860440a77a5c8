/**
 * Converts the secrets and configs of a Compose project, with their content, to the objects of a stack. A "grant" is an
 * item in a service's `secrets` or `configs`, which mounts one of them.
 */
import { getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { validateTemplate } from '../../model/template/template.js';
import type { ConfigReferenceInput } from '../../proto/gen/swarm/v1/ConfigReference.js';
import type { SecretReferenceInput } from '../../proto/gen/swarm/v1/SecretReference.js';
import { STACK_LABEL, VARIABLES_LABEL } from '../../model/labels.js';
import type { GrantConfig, ObjectConfig } from '../schema/objects.js';
import { describeReadError, ProblemCollector, type ProblemCode } from '../problems.js';
import type { Project } from '../project.js';
import type { StackObject } from '../stack-specs.js';

const BYTES_MAX = { secret: limits.secret_bytes_max, config: limits.config_bytes_max };

export function convertSecrets(project: Project, stack: string): StackObject[] {
  return convertObjects('secret', project.secrets, project, stack);
}
export function convertConfigs(project: Project, stack: string): StackObject[] {
  return convertObjects('config', project.configs, project, stack);
}

/** Reports every problem with the content of secrets and configs. */
export function checkContents(project: Project, problems: ProblemCollector): void {
  for (const kind of ['secret', 'config'] as const) {
    for (const [key, definition] of Object.entries(project[`${kind}s`])) {
      if (!definition.external) readContent(kind, key, definition, project, problems);
    }
  }
}

/**
 * Returns an empty buffer for an external secret or config, or for one that cannot be read. `checkContents` reports the
 * latter.
 */
export function readObjectData(project: Project, kind: StackObject['kind'], key: string): Buffer {
  const definition = project[`${kind}s`][key];
  return definition && !definition.external
    ? readContent(kind, key, definition, project, new ProblemCollector())
    : Buffer.alloc(0);
}

function convertObjects(
  kind: StackObject['kind'],
  definitions: Readonly<Record<string, ObjectConfig>>,
  project: Project,
  stack: string,
): StackObject[] {
  const problems = new ProblemCollector();
  const objects = Object.entries(definitions).map(([key, definition]): StackObject => {
    const external = definition.external === true;
    const data = external ? Buffer.alloc(0) : readContent(kind, key, definition, project, problems);
    /**
     * The content may have placeholders for variables that the cluster stores for the stack (`source.stored`). Their
     * names go into a label, and nodes fill in their values.
     */
    const variableNames =
      definition.file === undefined
        ? project.source.stored.listReferenced(data.toString()).map(({ name }) => name)
        : [];
    const variablesLabel = variableNames.length > 0 && { [VARIABLES_LABEL]: [...new Set(variableNames)].join() };
    return {
      kind,
      key,
      name: getClusterObjectName(definition, key, stack),
      external,
      data,
      labels: external ? {} : { ...definition.labels, ...variablesLabel, [STACK_LABEL]: stack },
      templating: definition.template_driver === undefined ? null : { name: definition.template_driver, options: {} },
    };
  });
  problems.throwIfAny(project.source.files);
  return objects;
}

/** Returns the name that the secret or config has in the cluster. */
export function getClusterObjectName(definition: ObjectConfig | undefined, key: string, stack: string): string {
  return definition?.name ?? `${stack}_${key}`;
}

function readContent(
  kind: StackObject['kind'],
  key: string,
  definition: ObjectConfig,
  { source }: Project,
  problems: ProblemCollector,
): Buffer {
  const sourceKey =
    (['file', 'environment', 'content'] as const).find((candidate) => definition[candidate] !== undefined) ?? 'content';
  const path = `${kind}s.${key}.${sourceKey}`;
  const fail = (code: ProblemCode, message: string): Buffer => {
    problems.add(code, source.positions.get(path) ?? { file: '', line: 1, column: 1 }, `${path}: ${message}`);
    return Buffer.alloc(0);
  };
  if (source.isContentOmitted(path, definition[sourceKey] ?? '')) return Buffer.alloc(0);
  let data: Buffer;
  try {
    if (sourceKey === 'file') data = Buffer.from(source.readData(definition.file ?? ''));
    else if (sourceKey === 'environment') {
      const value = source.variables.get(path);
      if (value === undefined) return fail('VARIABLE', `the variable ${definition.environment} is not set`);
      data = Buffer.from(value);
    } else data = Buffer.from(definition.content ?? '');
  } catch (error) {
    return fail('FILE', describeReadError(definition.file ?? '', error));
  }
  const max = BYTES_MAX[kind];
  if (data.length === 0 || data.length >= max) {
    return fail('LIMIT', `${kind} data must be larger than 0 and less than ${max} bytes`);
  }
  try {
    if (definition.template_driver !== undefined) validateTemplate(data.toString(), 'payload', key);
  } catch (error) {
    return fail('VALUE', getErrorMessage(error));
  }
  return data;
}

/**
 * Converts the secrets that a service mounts. Sorts them by name, so that their order in the file never restarts the
 * service.
 */
export function convertSecretGrants(
  grants: readonly GrantConfig[],
  project: Project,
  stack: string,
): SecretReferenceInput[] {
  return grants
    .map((grant) => ({
      file: toFileTarget(grant),
      secret_id: '',
      secret_name: getClusterObjectName(project.secrets[grant.source ?? ''], grant.source ?? '', stack),
    }))
    .sort((a, b) => compareText(a.secret_name, b.secret_name));
}
export function convertConfigGrants(
  grants: readonly GrantConfig[],
  project: Project,
  stack: string,
): ConfigReferenceInput[] {
  return grants
    .map((grant) => ({
      file: toFileTarget(grant),
      config_id: '',
      config_name: getClusterObjectName(project.configs[grant.source ?? ''], grant.source ?? '', stack),
    }))
    .sort((a, b) => compareText(a.config_name, b.config_name));
}

function toFileTarget({ source = '', target = source, uid = '0', gid = '0', mode = 0o444 }: GrantConfig) {
  return { name: target, uid, gid, mode };
}

function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
