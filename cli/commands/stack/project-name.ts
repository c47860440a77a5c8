/**
 * Read-only commands default to the stack of the project in the current folder. Commands that change a stack by its
 * name require the name.
 */
import { dirname, resolve } from 'node:path';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { checkStackName } from '../../../model/stack/name.js';
import { examineStack } from '../../../stackfiles/load.js';
import { variable } from '../../../stackfiles/origin.js';
import { StackFileError } from '../../../stackfiles/problems.js';
import type { App, Io } from '../../app.js';
import { findFiles } from './find-files.js';
import { defaultNameIn, envFilesOf, fileExists, stackServices } from './load.js';

export const PROJECT_STACK = 'name of the stack (default: that of the project in this folder)';

/**
 * Returns `operand`, or else the project's name. Ignores other problems in the stack files, since a fresh clone may
 * lack their variables. Throws USAGE.
 */
export function stackOrProject(io: Io, operand: string | undefined): string {
  const name = operand ?? (variable(io.env, 'COMPOSE_PROJECT_NAME') || projectName(io));
  if (name !== undefined) return checkStackName(name);
  throw swarmError('USAGE', {
    why: 'name the stack, or run the command in the folder of its project. "swarm stack ls" lists the stacks',
  });
}

function projectName(io: Io): string | undefined {
  const absolute = (path: string): string => resolve(io.cwd, path);
  const exists = (path: string): boolean => fileExists(io, absolute(path));
  const named = envFilesOf(io.env);
  try {
    const { files, envFile = named } = findFiles({ ...io, err: () => undefined }, named, exists);
    const workingDir = dirname(absolute(files[0] ?? '-'));
    const { name, problems, project } = examineStack({
      files: files.map((path) => ({ name: path, text: io.readFile(path) })),
      workingDir,
      defaultName: defaultNameIn(workingDir),
      env: io.env,
      readFile: (path) => io.readFile(absolute(path)),
      fileExists: exists,
      ...(envFile && { envFiles: envFile.map(absolute) }),
    });
    // A file that cannot be parsed may set a different name, so the name cannot be trusted.
    const unparsed = problems.filter(({ code }) => code === 'YAML');
    if (unparsed.length > 0) throw new StackFileError(unparsed, project.source.files, []);
    return name;
  } catch (error) {
    if (hasCode(error, 'USAGE')) return undefined;
    throw error;
  }
}

/**
 * For `[stack] <from> [to]`: returns the operands with the stack's name first, inserting the default if it was omitted.
 * Of two numbers, the first counts as a stack's name if such a stack exists. Throws USAGE.
 */
export async function withStackFirst(app: App, operands: readonly string[]): Promise<string[]> {
  const [first = '', ...rest] = operands;
  const isNamed =
    !/^\d+$/.test(first) || rest.length > 1 || (rest.length === 1 && (await stackServices(app, first)).length > 0);
  if (!isNamed) return [stackOrProject(app.io, undefined), ...operands];
  if (rest.length === 0) throw swarmError('USAGE', { why: 'name a revision, as "swarm stack history" lists it' });
  return [checkStackName(first), ...rest];
}
