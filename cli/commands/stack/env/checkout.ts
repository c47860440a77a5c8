/**
 * Checks a change of stored variables against the local stack files (the "checkout"). The files are optional, but show
 * where each variable is used, and so whether it can be sealed (only tasks get its value) or must be plain.
 */
import type { Command } from 'commander';
import { SwarmError } from '../../../../lib/errors.js';
import { maskedValue } from '../../../../model/access/passwords.js';
import { DEFAULT_ENV_FILE } from '../../../../model/variables/names.js';
import { makeServiceSpec } from '../../../../proto/objects.js';
import { convert } from '../../../../stackfiles/convert/convert.js';
import type { VariablesRequest } from '../../../../stackfiles/deploy/change-variables.js';
import { readStoredVariables } from '../../../../stackfiles/deploy/variables.js';
import { reviewImport } from '../../../../stackfiles/import/review.js';
import { examineStack, type LoadInput } from '../../../../stackfiles/load.js';
import type { App } from '../../../app.js';
import { type Io } from '../../../app.js';
import { contextOf } from '../../../cluster-client.js';
import { collect } from '../../../flags/define.js';
import { inputOf, type FileOptions } from '../load.js';

export const addCheckoutOption = (command: Command): Command =>
  command.option(
    '-c, --compose-file <path>',
    'Stack file that shows where the variables are used (default: as for a deploy, if there is one)',
    collect,
  );

/** Returns undefined if there are no stack files. */
export async function readCheckout(io: Io, stack: string, options: FileOptions): Promise<LoadInput | undefined> {
  try {
    return (await inputOf({ ...io, err: () => undefined }, options, { name: stack, toBuild: true })).input;
  } catch (error) {
    if (options.composeFile || !(error instanceof SwarmError)) throw error;
    return undefined;
  }
}

/**
 * Returns the name by which the stack files refer to an env file: its own path if a service lists it in `env_file`,
 * else ".env".
 */
export function envFileNameOf(path: string, input: LoadInput | undefined): string {
  const project = input && examineStack(input).project;
  const files = Object.values(project?.services ?? {}).flatMap(({ env_file = [] }) => env_file);
  const isNamed = files.some((file) => (typeof file === 'string' ? file : file.path) === path);
  return project && isNamed ? project.source.stored.fileAt(path) : DEFAULT_ENV_FILE;
}

/**
 * For an import: makes a variable plain if sealing it would change the result of a deploy, and warns about the
 * remaining differences. `text` is the content of the env file.
 */
export async function keepMeaning(
  app: App,
  input: LoadInput | undefined,
  asked: VariablesRequest,
  text: string,
): Promise<VariablesRequest> {
  const { stack, set, imported_file } = asked;
  if (!input) {
    app.warn([
      'there is no stack file here, so the import cannot tell which variables must be plain. Name one with -c',
    ]);
    return asked;
  }
  const { plain, warnings } = await reviewImport(input, {
    stack,
    cluster: await app.cluster.getCluster({}),
    file: imported_file,
    text,
    values: new Map(set.map(({ name, value }) => [name, value])),
    before: await readStoredVariables(contextOf(app), stack),
    after: await app.cluster.setStackVariables({ stack, set, remove: [], imported_file, dry_run: true }),
  });
  app.warn(warnings);
  return { ...asked, set: set.map((one) => (plain.includes(one.name) ? { ...one, visibility: 'plain' } : one)) };
}

/**
 * Makes a variable plain if the stack files use it in a key such as `image`, where a sealed value cannot work. Warns
 * instead if the value looks like a password, is generated, or was explicitly sealed.
 */
export async function fittedTo(
  app: App,
  input: LoadInput | undefined,
  asked: VariablesRequest,
): Promise<VariablesRequest> {
  if (!input) return asked;
  const examine = async ({ stack, set, remove, imported_file }: VariablesRequest) =>
    examineStack({
      ...input,
      stored: await app.cluster.setStackVariables({ stack, set, remove, imported_file, dry_run: true }),
    });
  const sealed = await examine(asked);
  const { misplaced } = sealed.project.source.stored;
  const set = asked.set.map((setting) => {
    const { name, value, generate, visibility } = setting;
    if (!misplaced.has(name)) return setting;
    if (visibility === 'as_before' && !generate && maskedValue(name, value) === value)
      return { ...setting, visibility: 'plain' as const };
    app.warn([
      `${name} is sealed, but the stack file needs it where only a plain variable can be. If it is no password, use --plain`,
    ]);
    return setting;
  });
  const { project, problems } = misplaced.size > 0 ? await examine({ ...asked, set }) : sealed;
  if (problems.length > 0) return { ...asked, set };
  const services = convert({ ...project, secrets: {}, configs: {} }, asked.stack).services.map(makeServiceSpec);
  const values = new Map(set.flatMap(({ name, value, generate }) => (generate ? [] : [[name, value] as const])));
  return { ...asked, set, checkout: { services, values } };
}
