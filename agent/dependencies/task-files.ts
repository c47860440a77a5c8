/**
 * Computes the secret and config files that a task's container gets. It expands their templates, and then replaces
 * their placeholders with the values of the variables that the cluster stores for the stack. In the names here,
 * "payload" means a secret or a config. No I/O.
 */
import { posix } from 'node:path';
import { swarmError } from '../../lib/errors.js';
import { expandPayload, type PayloadFunctions, type TemplateContext } from '../../model/template/template.js';
import { fillPlaceholders, listPlaceholderNames, listPayloadVariables } from '../../model/variables/placeholders.js';
import type { Config, ContainerSpec, FileTarget, Secret } from '../../proto/types.js';
import { resolveVariableValues, type VariableValues } from './variables.js';

export interface TaskFile {
  /**
   * Path below the task's folder, such as "secrets/0". The file is named by its index, since `target` is not a valid
   * file name.
   */
  path: string;
  /** Absolute path in the container. */
  target: string;
  uid: number;
  gid: number;
  mode: number;
  data: Buffer;
}

/** Folders for relative targets of secrets and configs, as in Docker. */
const SECRETS_FOLDER = '/run/secrets';
const CONFIGS_FOLDER = '/';

/** Owner of a file on this host. */
interface FileOwner {
  uid: number;
  gid: number;
}
const HOST_ROOT: FileOwner = { uid: 0, gid: 0 };

interface DependencyLookup {
  secret: (id: string) => Secret | undefined;
  config: (id: string) => Config | undefined;
}

/**
 * Returns the task's files with their contents and owners. `containerRoot` is the user on this host that is root in the
 * engine's containers (not 0 if the engine remaps users). Each file's uid and gid are added to it. Throws
 * DEPENDENCY_MISSING and INVALID_TEMPLATE. Neither error reveals the content of a file.
 */
export function buildTaskFiles(
  spec: ContainerSpec,
  dependencies: DependencyLookup,
  context: TemplateContext,
  containerRoot = HOST_ROOT,
): TaskFile[] {
  const rootUser = spec.userns_mode === 'host' ? HOST_ROOT : containerRoot;
  const values = resolveVariableValues(spec, dependencies);
  const functions = createPayloadFunctions(spec, dependencies, values);
  const renderContent = (payload: (Secret | Config)['spec'], description: string): Buffer => {
    const { data, templating } = payload;
    if (!templating && listPayloadVariables(payload).length === 0) return data;
    const text = templating ? expandPayload(data.toString(), context, functions, description) : data.toString();
    return Buffer.from(fillPlaceholders(text, (name) => values.get(name)));
  };
  const secrets = spec.secrets.flatMap(({ file, secret_id, secret_name }, index) => {
    if (!file) return [];
    const description = `secret ${secret_name}`;
    const secret = requireDependency(dependencies.secret(secret_id), description);
    return [toTaskFile(file, `secrets/${index}`, SECRETS_FOLDER, renderContent(secret.spec, description))];
  });
  const configs = spec.configs.flatMap(({ file, config_id, config_name }, index) => {
    if (!file) return [];
    const description = `config ${config_name}`;
    const config = requireDependency(dependencies.config(config_id), description);
    return [toTaskFile(file, `configs/${index}`, CONFIGS_FOLDER, renderContent(config.spec, description))];
  });
  return [...secrets, ...configs].map((file) => ({
    ...file,
    uid: rootUser.uid + file.uid,
    gid: rootUser.gid + file.gid,
  }));
}

/** Whether the task has secrets or configs. */
export function needsTaskFiles(spec: ContainerSpec): boolean {
  return spec.secrets.length > 0 || spec.configs.length > 0;
}

function toTaskFile(file: FileTarget, path: string, folder: string, data: Buffer): TaskFile {
  const target = posix.resolve(folder, file.name);
  return { path, target, uid: Number(file.uid), gid: Number(file.gid), mode: file.mode & 0o7777, data };
}

/**
 * Returns the functions that templates in secrets and configs can call. As in Docker, they refer to other secrets and
 * configs of the task by their file names, and return the stored data without expanding its templates.
 */
function createPayloadFunctions(
  spec: ContainerSpec,
  dependencies: DependencyLookup,
  values: VariableValues,
): PayloadFunctions {
  // Placeholders are filled in again in the template's result. So a value that itself looks like a placeholder is left
  // for that later pass, or it would be substituted twice.
  const fill = (text: string): string =>
    fillPlaceholders(text, (name) =>
      listPlaceholderNames(values.get(name) ?? '').length > 0 ? undefined : values.get(name),
    );
  const read = (payload: Secret | Config | undefined): string | undefined =>
    payload && fill(payload.spec.data.toString());
  return {
    env: (name) => fill(spec.env.find((entry) => entry.startsWith(`${name}=`))?.slice(name.length + 1) ?? ''),
    secret: (target) => {
      const reference = spec.secrets.find(({ file }) => file?.name === target);
      return reference && read(dependencies.secret(reference.secret_id));
    },
    config: (target) => {
      const reference = spec.configs.find(({ file }) => file?.name === target);
      return reference && read(dependencies.config(reference.config_id));
    },
  };
}

function requireDependency<T>(dependency: T | undefined, description: string): T {
  if (dependency === undefined) throw swarmError('DEPENDENCY_MISSING', { what: description });
  return dependency;
}
