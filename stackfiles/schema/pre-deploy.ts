/**
 * The key `x-pre-deploy` of a service: a command, such as a migration, that must succeed before the service is updated.
 */
import { command } from './container.js';
import { accepting, invalid, wrong, type Reader } from './read.js';

const QUOTED = /\\[^\n]|"(?:\\.|[^"\\])*"|'[^']*'/gs;
/** Syntax that only a shell understands. To a shell, a second line would be another command. */
const FOR_A_SHELL = /[;&|<>]|\n\s*\S/;

/**
 * Reads like `command`, but refuses shell syntax: no shell runs the command, so `migrate && seed` would succeed without
 * seeding.
 */
export const preDeploy: Reader<string[]> = accepting(command.form, (node, context) => {
  if (node.kind === 'map') return wrong(node, context, 'a command, as text or a list');
  const words = command(node, context);
  if (!words) return undefined;
  if (!words[0]?.trim()) return invalid(node, context, 'the command is empty: write one, or remove the key');
  const line = node.kind === 'scalar' ? String(node.value).trim() : '';
  if (!FOR_A_SHELL.test(line.replace(QUOTED, ''))) return words;
  return invalid(node, context, 'no shell runs this command: write [sh, -c, "COMMAND"]');
});
