/** The web UI's actions for `swarm stack env set` and `swarm stack env rm`. */
import * as v from 'valibot';
import { limits } from '../../../lib/limits.js';
import { parseVariableName } from '../../../model/variables/names.js';
import type { VariableSetting } from '../../../proto/types.js';
import type { VariableList } from '../../../proto/gen/swarm/v1/VariableList.js';
import {
  commitVariables,
  previewVariables,
  type VariablesRequest,
} from '../../../stackfiles/deploy/change-variables.js';
import type { Context } from '../context.js';
import { name } from '../row.js';
import { change, needless, planOf, swarm, typed, type Kinds, type Prepared } from './kind.js';
import { handToLeader, stackPlanOf } from './stack-plan.js';

const FLAGS = { sealed: '--sealed', plain: '--plain', generated: '--generate' };

export const variableKinds: Kinds<'set-variable' | 'remove-variable'> = {
  'set-variable': {
    shape: v.object({
      kind: v.literal('set-variable'),
      stack: name,
      name: typed(512),
      value: v.pipe(v.string(), v.maxLength(limits.variable_bytes_max)),
      source: v.picklist(['sealed', 'plain', 'generated']),
    }),
    prepare({ stack, name: written, value, source }, context) {
      const generate = source === 'generated';
      const setting: VariableSetting = {
        name: parseVariableName(written),
        value,
        generate,
        visibility: generate ? 'sealed' : source,
        derived_from: [],
      };
      const command = swarm('stack', 'env', 'set', FLAGS[source], stack, setting.name);
      return prepared(context, command, setting.name, { stack, set: [setting], remove: [], imported_file: '' });
    },
  },
  'remove-variable': {
    shape: v.object({ kind: v.literal('remove-variable'), stack: name, name }),
    prepare: ({ stack, name: variable }, context) =>
      prepared(context, swarm('stack', 'env', 'rm', stack, variable), variable, {
        stack,
        set: [],
        remove: [variable],
        imported_file: '',
      }),
  },
};

async function prepared(
  context: Context,
  command: string,
  variable: string,
  request: VariablesRequest,
): Promise<Prepared> {
  const idIn = ({ variables }: VariableList) => variables.find((one) => one.name === variable)?.secret_id;
  const { planned, unused, ...lists } = await previewVariables(context, request);
  const [before, after] = [lists.before, lists.stored].map(idIn);
  const { changes, notes, warnings } = await stackPlanOf(context, planned, command);
  if (before === after && changes.length === 0) return needless(command, `variable ${variable} stays as it is`);
  const own = change(before === undefined ? 'create' : after === undefined ? 'remove' : 'update', 'variable', variable);
  // Each preview generates a different id for the new value, so the plan's hash uses the displayed differences instead.
  const facts = [before, changes.map((one) => [one.name, one.differences])];
  return {
    plan: planOf(command, facts, {
      changes: [own, ...changes],
      notes: [...notes, ...unused.map((one) => `no service has ${one} yet. The next deploy can use it`)],
      warnings,
    }),
    async run() {
      const committed = await commitVariables(context, request);
      if (committed.planned.plan.operations.length > 0)
        await handToLeader(context, committed.planned, { message: committed.message });
      return { text: `variable ${variable} of stack ${request.stack} is ${after === undefined ? 'removed' : 'set'}` };
    },
  };
}
