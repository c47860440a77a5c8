/**
 * Docker's flags that swarm-ts does not support. They are hidden from the help, and rejected with a reason, so that
 * authors of scripts learn why.
 */
import { Option, type Command } from 'commander';
import { swarmError } from '../../lib/errors.js';

const WINDOWS = 'it is for Windows containers, which no node runs';
const LOCAL = 'for a network of a single node, use `docker network create` there';
const reasons = {
  'credential-spec': WINDOWS,
  isolation: WINDOWS,
  'config-from': LOCAL,
  'config-only': LOCAL,
  'aux-address':
    'single addresses of a network cannot be reserved. With --ip-range, the addresses outside the range stay free',
};

export function addUnsupportedFlags(command: Command, names: readonly (keyof typeof reasons)[]): Command {
  for (const name of names) {
    command.addOption(new Option(`--${name} [string]`).hideHelp());
    command.on(`option:${name}`, () => {
      throw swarmError('USAGE', { why: `--${name} is not available: ${reasons[name]}` });
    });
  }
  return command;
}
