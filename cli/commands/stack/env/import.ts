/**
 * `swarm stack env import`: stores the variables of an env file in the cluster, so that deploys of the stack no longer
 * need the file.
 *
 * A stored variable is either sealed or plain (it can be used anywhere in a stack file). With the visibility
 * 'as_before', an existing variable stays sealed or plain, and a new one is sealed. The command also reads the local
 * stack files, to find the variables that must be plain.
 */
import { resolve } from 'node:path';
import { swarmError } from '../../../../lib/errors.js';
import { formatShortList } from '../../../../lib/short-list.js';
import { validateStackName } from '../../../../model/stack/name.js';
import {
  COMMIT_VARIABLE,
  DEFAULT_ENV_FILE,
  parseEnvFilePath,
  formatVariableName,
  isCommandVariable,
} from '../../../../model/variables/names.js';
import type { VariableSetting } from '../../../../proto/gen/swarm/v1/VariableSetting.js';
import { findDerivations, parseDotenv } from '../../../../stackfiles/variables/dotenv.js';
import {
  describeEncryptedEnvFile,
  findEncryptionTool,
  readTextOrHeader,
} from '../../../../stackfiles/encrypted-files.js';
import { parseEnvFile } from '../../../../stackfiles/variables/env-file.js';
import type { Io } from '../../../app.js';
import { collectValues } from '../../../flags/define.js';
import type { AddCommand } from '../../shared.js';
import type { StackFileFlags } from '../load.js';
import { addChangeOptions, changeVariables, type VariableChangeFlags } from './change.js';
import {
  addComposeFileOption,
  resolveEnvFileName,
  unsealWhereRequired,
  reviewImportedVariables,
  readLocalStackFiles,
} from './checkout.js';
import { createWarning } from '../../../../model/warnings/warning.js';

type Options = VariableChangeFlags &
  StackFileFlags & { as?: string; plain?: string[]; raw?: boolean; replace?: boolean };

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<stack>')
    .argument('[file]', 'an env file, or "-" for stdin (default: .env)')
    .option('--as <path>', 'The env_file that it stands for (default: its own path if a service names it, else .env)')
    .option('--plain <name>', 'Do not seal this variable, so that any key of the stack file can use it', collectValues)
    .option('--replace', 'Also change sealed or running values that differ from the file')
    .option('--raw', 'Take values as they are written, with quotes, "$" and "#"');
  addChangeOptions(addComposeFileOption(command), app).addHelpText(
    'after',
    `
From then on, deploys of this stack do not read that file, and need none. Other stored variables stay.
In the project's folder, a variable becomes plain if sealing it would change a deploy, unless it looks like
a password. A warning names each difference that is left. Services that run with the same values switch
to the stored ones, and restart once. Secrets and configs switch with the next deploy.

Examples:
  swarm stack env import shop
  swarm stack env import staging .env.staging
  sops -d prod.env | swarm stack env import shop -`,
  );
  command.action(
    app.action<Options>(async ([operand = '', path = DEFAULT_ENV_FILE], options) => {
      const { io } = app;
      const { plain = [] } = options;
      const stack = validateStackName(operand);
      const text = path === '-' ? await io.readStdin() : readTextOrHeader(io, path);
      const { variables, derivations } = parseImportedFile(path, text, io, options);
      for (const key of plain)
        if (!variables.has(key)) throw swarmError('USAGE', { why: `${path} has no variable ${key}` });
      if (variables.has('COMPOSE_FILE'))
        app.warn([
          createWarning(
            'stored_compose_file',
            'a stored COMPOSE_FILE chooses no files. In a checkout without .env, name them with -c',
          ),
        ]);
      app.warn(
        [...derivations].map(([key, { line, sources }]) =>
          createWarning(
            'imported_value_derived',
            `${path}:${line}: ${key} is built from ${formatShortList(sources)} only now, and will not follow a change. To let it follow, write the expression in the stack file`,
          ),
        ),
      );
      const localStackFiles = await readLocalStackFiles(app, stack, options);
      const imported_file = parseEnvFilePath(options.as ?? resolveEnvFileName(resolve(io.cwd, path), localStackFiles));
      const variableSettings = [...variables].map(([key, value]): VariableSetting => ({
        name: formatVariableName(imported_file, key),
        value,
        generate: false,
        derived_from: derivations.get(key)?.sources ?? [],
        visibility: plain.includes(key) || isCommandVariable(key) ? 'plain' : 'as_before',
      }));
      const request = { stack, set: variableSettings, remove: [], imported_file, mayReplace: options.replace };
      const reviewed = await reviewImportedVariables(app, localStackFiles, request, text);
      return changeVariables(app, await unsealWhereRequired(app, localStackFiles, reviewed), options);
    }),
  );
};

/**
 * Returns the file's variables, and as `derivations` those that are built from other variables. Treats even warnings as
 * errors, because nobody can read a sealed value back to check it. No message quotes a line, which may contain a
 * secret. Throws USAGE.
 */
function parseImportedFile(path: string, content: string, { env }: Io, { raw, as = DEFAULT_ENV_FILE }: Options) {
  const tool = findEncryptionTool(content);
  if (tool) throw swarmError('USAGE', { why: describeEncryptedEnvFile({ path, tool }, as) });
  const text = content.replace(/\r\n?/g, '\n');
  const shellVariables = new Map(Object.entries(env).map(([name, value = '']) => [name, value]));
  const { variables, errors, warnings } = raw ? parseEnvFile(text, {}) : parseDotenv(text, {}, shellVariables);
  const problems = [
    ...errors.map(
      ({ line, name, message, cause }) =>
        `${path}:${line}: ${cause ? message : name === undefined ? 'this is not NAME=value' : `the value of ${name} cannot be read. Check its quotes and its "$"`}`,
    ),
    ...warnings.map(
      ({ line, name }) =>
        `${path}:${line}: a "$" in the value of ${name} names a variable that is not set. Put the value in single quotes, or use --raw`,
    ),
  ];
  if (problems.length > 0) throw swarmError('USAGE', { why: problems.slice(0, 10).join('\n') });
  // Its line is for Compose. A stored value would hide the id of every later commit.
  variables.delete(COMMIT_VARIABLE);
  if (variables.size === 0) throw swarmError('USAGE', { why: `${path} has no variables` });
  return { variables, derivations: findDerivations(raw ? '' : text, shellVariables) };
}
