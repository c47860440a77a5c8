/**
 * Finds the stack's name for commands that were given none. As in Docker Compose, a "project" is a folder with stack
 * files (compose files), and has a name. Read-only commands default to the name of the project in the current folder.
 * Commands that change a stack by its name require the name.
 */
import { dirname, resolve } from 'node:path';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { validateStackName } from '../../../model/stack/name.js';
import { examineStack } from '../../../stackfiles/load.js';
import { getVariable } from '../../../stackfiles/origin.js';
import { StackFileError } from '../../../stackfiles/problems.js';
import type { App, Io } from '../../app.js';
import { findStackFiles } from './find-files.js';
import { getDefaultStackName, parseComposeEnvFiles, fileExists, fetchStackServices } from './load.js';

export const PROJECT_STACK_HELP = 'name of the stack (default: that of the project in this folder)';

/**
 * Returns `operand`, or else the project's name. Ignores other problems in the stack files, since a fresh clone may
 * lack their variables. Throws USAGE.
 */
export function resolveStackName(io: Io, operand: string | undefined): string {
  const name = operand ?? (getVariable(io.env, 'COMPOSE_PROJECT_NAME') || findProjectName(io));
  if (name !== undefined) return validateStackName(name);
  throw swarmError('USAGE', {
    why: 'name the stack, or run the command in the folder of its project. "swarm stack ls" lists the stacks',
  });
}

function findProjectName(io: Io): string | undefined {
  const toAbsolute = (path: string): string => resolve(io.cwd, path);
  const exists = (path: string): boolean => fileExists(io, toAbsolute(path));
  const explicitEnvFiles = parseComposeEnvFiles(io.env);
  try {
    const { files, envFile = explicitEnvFiles } = findStackFiles(
      { ...io, err: () => undefined },
      explicitEnvFiles,
      exists,
    );
    const workingDir = dirname(toAbsolute(files[0] ?? '-'));
    const { name, problems, project } = examineStack({
      files: files.map((path) => ({ name: path, text: io.readFile(path) })),
      workingDir,
      defaultName: getDefaultStackName(workingDir),
      env: io.env,
      readFile: (path) => io.readFile(toAbsolute(path)),
      fileExists: exists,
      ...(envFile && { envFiles: envFile.map(toAbsolute) }),
    });
    // A file that cannot be parsed may set a different name, so the name cannot be trusted.
    const syntaxErrors = problems.filter(({ code }) => code === 'YAML');
    if (syntaxErrors.length > 0) throw new StackFileError(syntaxErrors, project.source.files, []);
    return name;
  } catch (error) {
    if (hasCode(error, 'USAGE')) return undefined;
    throw error;
  }
}

/**
 * For commands with the operands `[stack] <from> [to]`, where `from` and `to` are revision numbers. Returns the
 * operands with the stack's name first, inserting the default if it was omitted. Two numbers are ambiguous: the first
 * counts as a stack's name only if such a stack exists. Throws USAGE.
 */
export async function withStackOperand(app: App, operands: readonly string[]): Promise<string[]> {
  const [first = '', ...rest] = operands;
  const hasStackOperand =
    !/^\d+$/.test(first) || rest.length > 1 || (rest.length === 1 && (await fetchStackServices(app, first)).length > 0);
  if (!hasStackOperand) return [resolveStackName(app.io, undefined), ...operands];
  if (rest.length === 0) throw swarmError('USAGE', { why: 'name a revision, as "swarm stack history" lists it' });
  return [validateStackName(first), ...rest];
}
