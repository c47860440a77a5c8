/**
 * `swarm stack env rm`: removes variables (as in a Compose .env file) that the cluster stores for a stack, and deploys
 * the change. Earlier revisions of the stack, which the cluster keeps for rollbacks, still have the old values.
 */
import { validateStackName } from '../../../../model/stack/name.js';
import { parseVariableName } from '../../../../model/variables/names.js';
import type { AddCommand } from '../../shared.js';
import { addChangeOptions, changeVariables, type VariableChangeFlags } from './change.js';

export const addCommand: AddCommand = (command, app) => {
  addChangeOptions(command.argument('<stack>').argument('<name...>'), app).addHelpText(
    'after',
    `
A service gets the default of \${NAME:-default}, or loses the variable if its env_file gave it. If a service
cannot do without it, nothing is removed. A value is deleted once no kept revision has it.

Example:
  swarm stack env rm shop LOG_LEVEL`,
  );
  command.action(
    app.action<VariableChangeFlags>(([stack = '', ...names], flags) =>
      changeVariables(
        app,
        { stack: validateStackName(stack), set: [], remove: names.map(parseVariableName), imported_file: '' },
        flags,
      ),
    ),
  );
};
