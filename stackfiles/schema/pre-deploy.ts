/**
 * The key `x-pre-deploy` of a service: a command, such as a migration, that must succeed before the service is updated.
 */
import { command } from './container.js';
import { defineReader, reportInvalid, reportWrongType, type ValueReader } from './read.js';

const QUOTED = /\\[^\n]|"(?:\\.|[^"\\])*"|'[^']*'/gs;
/** Syntax that only a shell understands. To a shell, a second line would be another command. */
const SHELL_SYNTAX = /[;&|<>]|\n\s*\S/;

/**
 * Parses the YAML value in the same way as a service's `command`, but refuses shell syntax: no shell runs the command,
 * so `migrate && seed` would succeed without seeding.
 */
export const preDeploy: ValueReader<string[]> = defineReader(command.form, (node, context) => {
  if (node.kind === 'map') return reportWrongType(node, context, 'a command, as text or a list');
  const args = command(node, context);
  if (!args) return undefined;
  if (!args[0]?.trim()) return reportInvalid(node, context, 'the command is empty: write one, or remove the key');
  const line = node.kind === 'scalar' ? String(node.value).trim() : '';
  if (!SHELL_SYNTAX.test(line.replace(QUOTED, ''))) return args;
  return reportInvalid(node, context, 'no shell runs this command: write [sh, -c, "COMMAND"]');
});
