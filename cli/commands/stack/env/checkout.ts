/**
 * The cluster can store the variables of a stack, in place of a .env file. A stored variable is either sealed or plain
 * (readable, so that any key of a stack file can use it). This module checks a request to change variables against the
 * local stack files, if there are any: they show where each variable is used, and so whether it can be sealed.
 *
 * In a request, `set` lists the variables to set. The visibility 'as_before' keeps a variable sealed or plain as it is,
 * and seals a new one. The request's `checkout` describes the user's working copy: the services as the local stack
 * files define them, and the new values.
 */
import { resolve } from 'node:path';
import type { Command } from 'commander';
import { SwarmError } from '../../../../lib/errors.js';
import { formatShortList } from '../../../../lib/short-list.js';
import { maskValue } from '../../../../model/access/passwords.js';
import { DEFAULT_ENV_FILE, splitVariableName } from '../../../../model/variables/names.js';
import { makeServiceSpec } from '../../../../proto/objects.js';
import { convertProject } from '../../../../stackfiles/convert/convert.js';
import type { VariablesRequest } from '../../../../client/stack/change-variables.js';
import { fetchEnvFileDialect } from '../../../../client/stack/env-file-dialect.js';
import { fetchStoredVariables } from '../../../../client/stack/variables.js';
import { reviewImport } from '../../../../stackfiles/import/review.js';
import { examineStack, type LoadInput } from '../../../../stackfiles/load.js';
import type { App } from '../../../app.js';
import { listBundledKeys, listCopyingBuilds } from '../../../build/env-files.js';
import { createClusterContext } from '../../../cluster-client.js';
import { collectValues } from '../../../flags/define.js';
import { createLoadInput, type StackFileFlags } from '../load.js';
import { createWarning } from '../../../../model/warnings/warning.js';

export const addComposeFileOption = (command: Command): Command =>
  command.option(
    '-c, --compose-file <path>',
    'Stack file that shows where the variables are used (default: as for a deploy, if there is one)',
    collectValues,
  );

/** Returns undefined if there are no stack files. */
export async function readLocalStackFiles(
  app: App,
  stack: string,
  options: StackFileFlags,
): Promise<LoadInput | undefined> {
  const envFileDialect = await fetchEnvFileDialect(createClusterContext(app), stack);
  const overrides = { name: stack, toBuild: true, envFileDialect };
  try {
    return (await createLoadInput({ ...app.io, err: () => undefined }, options, overrides)).input;
  } catch (error) {
    if (options.composeFile || !(error instanceof SwarmError)) throw error;
    return undefined;
  }
}

/**
 * Returns the name by which the stack files refer to an env file: its own path if a service lists it in `env_file`,
 * else ".env".
 */
export function resolveEnvFileName(path: string, input: LoadInput | undefined): string {
  /**
   * The Compose project that the stack files define. `toProjectFile` turns a path into the name of that file within the
   * project.
   */
  const project = input && examineStack(input).project;
  const files = Object.values(project?.services ?? {}).flatMap(({ env_file = [] }) => env_file);
  const isServiceEnvFile = files.some((file) => (typeof file === 'string' ? file : file.path) === path);
  return project && isServiceEnvFile ? project.source.stored.toProjectFile(path) : DEFAULT_ENV_FILE;
}

/**
 * For `swarm stack env import`: makes a variable plain if sealing it would change the result of a deploy, and warns
 * about the remaining differences. `text` is the content of the env file.
 */
export async function reviewImportedVariables(
  app: App,
  input: LoadInput | undefined,
  request: VariablesRequest,
  text: string,
): Promise<VariablesRequest> {
  const { stack, set, imported_file } = request;
  if (!input) {
    app.warn([
      createWarning(
        'import_without_stack_file',
        'there is no stack file here, so the import cannot tell which variables must be plain. Name one with -c',
      ),
    ]);
    return request;
  }
  const before = await fetchStoredVariables(createClusterContext(app), stack);
  const { plain, warnings } = await reviewImport(input, {
    stack,
    file: imported_file,
    text,
    values: new Map(set.map(({ name, value }) => [name, value])),
    before,
    after: await app.cluster.setStackVariables({ stack, set, remove: [], imported_file, dry_run: true }),
  });
  app.warn(warnings);
  // Every visitor gets these values, and a build argument must be plain.
  for (const { name, value } of reviewBundledVariables(app, input, request))
    if (maskValue(name, value) === value && !before.variables.some((item) => item.name === name)) plain.push(name);
  return {
    ...request,
    set: set.map((setting) => (plain.includes(setting.name) ? { ...setting, visibility: 'plain' } : setting)),
  };
}

/** Returns the imported variables that a build reads from its copy of the file, and warns of them. */
function reviewBundledVariables(
  app: App,
  input: LoadInput,
  { set, imported_file }: VariablesRequest,
): VariablesRequest['set'] {
  const { project, builds } = examineStack(input);
  const path = resolve(project.source.folder, imported_file);
  const services = listCopyingBuilds(builds, path).map(({ service }) => service);
  if (services.length === 0) return [];
  const toKey = ({ name }: { name: string }): string => splitVariableName(name).key;
  const keys = listBundledKeys(builds, path, set.map(toKey));
  if (keys.length > 0)
    app.warn([
      createWarning(
        'build_reads_env_file',
        `the build of ${formatShortList(services)} may read ${formatShortList(keys)} from its copy of ${imported_file}, which other checkouts lack. Pass such values by "build.args" and ARG`,
      ),
    ]);
  return set.filter((setting) => keys.includes(toKey(setting)));
}

/**
 * Makes a variable plain if the stack files use it in a key such as `image`, where a sealed value cannot work. Warns
 * instead if the value looks like a password (`maskValue` would hide it), is generated, or was explicitly sealed.
 */
export async function unsealWhereRequired(
  app: App,
  input: LoadInput | undefined,
  request: VariablesRequest,
): Promise<VariablesRequest> {
  if (!input) return request;
  /**
   * Parses the stack files with the variables as they would be after the request. In the result, `misplaced` names the
   * sealed variables that the files use where only a plain one works.
   */
  const examine = async ({ stack, set, remove, imported_file }: VariablesRequest) =>
    examineStack({
      ...input,
      stored: await app.cluster.setStackVariables({ stack, set, remove, imported_file, dry_run: true }),
    });
  const examined = await examine(request);
  const { misplaced: misplacedNames } = examined.project.source.stored;
  const set = request.set.map((setting) => {
    const { name, value, generate, visibility } = setting;
    if (!misplacedNames.has(name)) return setting;
    if (visibility === 'as_before' && !generate && maskValue(name, value) === value)
      return { ...setting, visibility: 'plain' as const };
    app.warn([
      createWarning(
        'sealed_variable_misplaced',
        `${name} is sealed, but the stack file needs it where only a plain variable can be. If it is no password, use --plain`,
      ),
    ]);
    return setting;
  });
  const { project, problems } = misplacedNames.size > 0 ? await examine({ ...request, set }) : examined;
  if (problems.length > 0) return { ...request, set };
  const services = convertProject({ ...project, secrets: {}, configs: {} }, request.stack).services.map(
    makeServiceSpec,
  );
  const values = new Map(set.flatMap(({ name, value, generate }) => (generate ? [] : [[name, value] as const])));
  return { ...request, set, checkout: { services, values } };
}
