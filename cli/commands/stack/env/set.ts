/**
 * `swarm stack env set`: stores variables of a stack in the cluster, and deploys the change. A stored variable is
 * sealed or plain (any key of a stack file can use it). With the visibility 'as_before', an existing variable stays
 * sealed or plain, and a new variable is sealed. If the stack's files exist on this machine, they are read to find out
 * which variables must be plain.
 */
import { Option } from 'commander';
import { swarmError } from '../../../../lib/errors.js';
import { validateStackName } from '../../../../model/stack/name.js';
import { isCommandVariable } from '../../../../model/variables/names.js';
import type { VariableSetting } from '../../../../proto/gen/swarm/v1/VariableSetting.js';
import type { Io } from '../../../app.js';
import type { AddCommand } from '../../shared.js';
import type { StackFileFlags } from '../load.js';
import { parseAssignment } from './assignment.js';
import { addChangeOptions, changeVariables, type VariableChangeFlags } from './change.js';
import { addComposeFileOption, unsealWhereRequired, readLocalStackFiles } from './checkout.js';

type Options = VariableChangeFlags & StackFileFlags & { generate?: boolean; plain?: boolean; sealed?: boolean };

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<stack>')
    .argument('<variable...>', 'NAME=VALUE, or a NAME whose value is typed or comes from stdin')
    .addOption(new Option('--generate', 'Give each NAME a random password, unless it has a value').conflicts('plain'))
    .addOption(new Option('--plain', 'Do not seal the values, so that any key of the stack file can use them'))
    .addOption(new Option('--sealed', 'Seal the values of variables that were plain').conflicts('plain'));
  addChangeOptions(addComposeFileOption(command), app).addHelpText(
    'after',
    `
Restarts the services that use the variables, as a new revision. That needs no checkout and no build.
A variable of another env_file than .env has that path in its name, such as db.env:PASSWORD.
Several lines on stdin are stored byte for byte. A single line loses its line break and byte-order mark.

Examples:
  swarm stack env set shop LOG_LEVEL=debug
  swarm stack env set shop STRIPE_KEY               # asks, so that the shell's history lacks it
  swarm stack env set shop DEPLOY_KEY <id_ed25519
  swarm stack env set --generate shop DB_PASSWORD
  swarm stack env set --plain shop DOMAIN=shop.example.com`,
  );
  command.action(
    app.action<Options>(async ([operand = '', ...assignments], options) => {
      // The user has left out the stack. Checked before the stack name is validated, because that error would print the
      // variable's value.
      if (operand.includes('=')) throw swarmError('USAGE', { why: 'name the stack before the variables' });
      const stack = validateStackName(operand);
      const request = {
        stack,
        set: await readVariableSettings(app.io, assignments, options),
        remove: [],
        imported_file: '',
      };
      return changeVariables(
        app,
        await unsealWhereRequired(app, await readLocalStackFiles(app, stack, options), request),
        options,
      );
    }),
  );
};

async function readVariableSettings(
  io: Io,
  assignments: readonly string[],
  { generate = false, plain, sealed }: Options,
): Promise<VariableSetting[]> {
  if (!generate && assignments.length > 1 && assignments.some((assignment) => !assignment.includes('=')))
    throw swarmError('USAGE', {
      why: 'write each variable as NAME=VALUE, or give only one NAME to have its value read',
    });
  return Promise.all(
    assignments.map(async (assignment) => {
      const { name, value: givenValue } = parseAssignment(assignment);
      const value = givenValue ?? (generate ? '' : await readValue(io, name));
      const visibility = plain ? 'plain' : sealed ? 'sealed' : isCommandVariable(name) ? 'plain' : 'as_before';
      return { name, value, generate: generate && givenValue === undefined, visibility, derived_from: [] };
    }),
  );
}

/**
 * Strips the final line break of a single line, which `echo` and editors add to a password. Keeps multi-line values,
 * such as keys, unchanged. Rejects empty input, which is more likely a failed command than an empty value.
 */
async function readValue(io: Io, name: string): Promise<string> {
  const input = await io.readSecret(`Value of ${name}: `, { isExact: true });
  const value = /^\ufeff?([^\n]*?)(?:\r?\n)?$/.exec(input)?.[1] ?? input;
  if (value === '') throw swarmError('USAGE', { why: `${name} got no value. For an empty one, write ${name}=` });
  return value;
}
