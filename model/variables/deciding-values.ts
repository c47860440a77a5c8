/**
 * Stored variables are values that the cluster keeps for a stack. A specification normally has placeholders
 * (`${stored:NAME}`) for them, which only the node fills in. But the managers must read values such as `PGDATA`
 * earlier, to decide whether a container is a database server, and where its data is. So the plain (non-secret) values
 * that change such a decision are written into the specification, and sealed variables that hide a decision are
 * reported. Pure.
 */
import { isDeepStrictEqual } from 'node:util';
import { POSTGRES } from '../../lib/programs.js';
import type { ContainerSpec } from '../../proto/types.js';
import { recognizeServer } from '../directories/servers.js';
import { findStandbyCommandProblem, listSettingsPaths } from '../volume/standby-requirements.js';
import { fillPlaceholders, formatPlaceholder, listPlaceholderNames, collectVariableNames } from './placeholders.js';

type ContainerTexts = Pick<ContainerSpec, 'image' | 'command' | 'args' | 'env'>;

/**
 * Returns everything that the managers decide from a container's image, command and environment. New code that reads a
 * value must add its result here.
 */
export function describeDecisions({ image, command, args, env }: ContainerTexts): Record<string, string | undefined> {
  const server = recognizeServer({ image, env, words: [...command, ...args] });
  const isPostgres = server?.kind === POSTGRES;
  return {
    'database server': server && `${server.kind.name}${server.isGuess ? ' (by its variables)' : ''}`,
    'data directory': server?.dataPaths.join(', '),
    'command for a standby': isPostgres && findStandbyCommandProblem(args) === undefined ? 'suitable' : undefined,
    'files of settings': isPostgres ? listSettingsPaths(args).join(', ') : undefined,
  };
}

/** A node would interpret these parts of a value as a template or a placeholder. */
const SPECIAL_SYNTAX_PATTERN = /\{\{|\$\{stored:/;

/**
 * Fills in only the plain values that change a result of `describeDecisions`. The other placeholders stay, so that
 * their values can still be changed without a stack file.
 */
export function fillDecidingValues(
  container: ContainerTexts,
  findPlainValue: (name: string) => string | undefined,
): Omit<ContainerTexts, 'image'> {
  const { image, command, args, env } = container;
  const fill = (names: ReadonlySet<string>) => {
    const fillText = (text: string) =>
      fillPlaceholders(text, (name) => (names.has(name) ? findPlainValue(name) : undefined));
    return { command: command.map(fillText), args: args.map(fillText), env: env.map(fillText) };
  };
  const namesToFill = new Set(
    [...collectVariableNames({ command, args, env })].filter((name) => {
      const value = findPlainValue(name);
      return value !== undefined && !SPECIAL_SYNTAX_PATTERN.test(value);
    }),
  );
  if (namesToFill.size === 0) return { command, args, env };
  const actualDecisions = describeDecisions({ image, ...fill(namesToFill) });
  const givesSameDecisions = (names: ReadonlySet<string>): boolean =>
    isDeepStrictEqual(describeDecisions({ image, ...fill(names) }), actualDecisions);
  if (givesSameDecisions(new Set())) return { command, args, env };
  for (const name of Array.from(namesToFill)) {
    namesToFill.delete(name);
    if (!givesSameDecisions(namesToFill)) namesToFill.add(name);
  }
  return fill(namesToFill);
}

/**
 * Whether a result of `describeDecisions` would change if `text` were hidden in the container's command and arguments.
 */
export function isDecidingInCommand(container: ContainerTexts, text: string): boolean {
  const hide = (words: readonly string[]) =>
    words.map((word) => word.replaceAll(text, () => formatPlaceholder('hidden')));
  const hidden = { ...container, command: hide(container.command), args: hide(container.args) };
  return !isDeepStrictEqual(describeDecisions(container), describeDecisions(hidden));
}

/**
 * Returns the variables whose placeholders keep the managers from telling where a database server has its data, or
 * whether a database's image runs the server at all. `chosenPath` is the data directory that the container's settings
 * name.
 */
export function findHidingVariables({ image, command, args, env }: ContainerTexts): string[] {
  const words = [...command, ...args];
  const server = recognizeServer({ image, env, words });
  if (server) return listPlaceholderNames(server.chosenPath ?? '');
  return recognizeServer({ image, env: [], words: [] }) ? listPlaceholderNames(words[0] ?? '') : [];
}

export const formatSealedVariableAdvice = (stack: string, names: readonly string[]): string =>
  `If it is not a password, use "swarm stack env set --plain ${stack} ${names.map((name) => `${name}=VALUE`).join(' ')}", and deploy`;

export const describeSealedVariables = (names: readonly string[]): string =>
  `${names.join(' and ')} ${names.length === 1 ? 'is' : 'are'} sealed`;
