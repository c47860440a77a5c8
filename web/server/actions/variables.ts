/**
 * The web UI's actions for `swarm stack env set` and `swarm stack env rm`, which change the variables that the cluster
 * stores for a stack, and update the services that use them. A variable is `plain`, or `sealed` so that only tasks get
 * its value. A `generated` one is a random sealed password.
 */
import * as v from 'valibot';
import { limits } from '../../../lib/limits.js';
import { parseVariableName } from '../../../model/variables/names.js';
import type { VariableSetting } from '../../../proto/types.js';
import type { VariableList } from '../../../proto/gen/swarm/v1/VariableList.js';
import { deployBranchWithVariables } from '../../../client/stack/follows.js';
import { commitVariables, previewVariables, type VariablesRequest } from '../../../client/stack/change-variables.js';
import type { WebUiCallContext } from '../context.js';
import { nameSchema } from '../call-handler.js';
import {
  createChange,
  createNoOpAction,
  createPlan,
  formatSwarmCommand,
  createTextSchema,
  type ActionHandlers,
  type PreparedAction,
} from './action-handler.js';
import { submitWithoutWaiting, buildStackPlan } from './stack-plan.js';

const FLAGS = { sealed: '--sealed', plain: '--plain', generated: '--generate' };

export const variableActions: ActionHandlers<'set-variable' | 'remove-variable'> = {
  'set-variable': {
    schema: v.object({
      kind: v.literal('set-variable'),
      stack: nameSchema,
      name: createTextSchema(512),
      value: v.pipe(v.string(), v.maxLength(limits.variable_bytes_max)),
      source: v.picklist(['sealed', 'plain', 'generated']),
    }),
    prepare({ stack, name: rawName, value, source }, context) {
      const generate = source === 'generated';
      const setting: VariableSetting = {
        name: parseVariableName(rawName),
        value,
        generate,
        visibility: generate ? 'sealed' : source,
        derived_from: [],
      };
      const command = formatSwarmCommand('stack', 'env', 'set', FLAGS[source], stack, setting.name);
      return prepareVariableChange(context, command, setting.name, {
        stack,
        set: [setting],
        remove: [],
        imported_file: '',
      });
    },
  },
  'remove-variable': {
    schema: v.object({ kind: v.literal('remove-variable'), stack: nameSchema, name: nameSchema }),
    prepare: ({ stack, name: variable }, context) =>
      prepareVariableChange(context, formatSwarmCommand('stack', 'env', 'rm', stack, variable), variable, {
        stack,
        set: [],
        remove: [variable],
        imported_file: '',
      }),
  },
};

/**
 * Previews the change, and returns its plan (what the confirmation dialog shows) with the function that runs it. Each
 * version of a value is stored in a secret of its own, so a different secret id means a different value. `planned` is
 * the deploy that updates the services, and `unused` lists the variables that no service uses yet.
 */
async function prepareVariableChange(
  context: WebUiCallContext,
  command: string,
  variable: string,
  request: VariablesRequest,
): Promise<PreparedAction> {
  const findSecretId = ({ variables }: VariableList) => variables.find((entry) => entry.name === variable)?.secret_id;
  const { planned, unused, ...lists } = await previewVariables(context, request);
  const [secretIdBefore, secretIdAfter] = [lists.before, lists.stored].map(findSecretId);
  const deployPlan = await buildStackPlan(context, planned, command);
  const { changes, notes, warnings, downtimes, consent } = deployPlan;
  if (secretIdBefore === secretIdAfter && changes.length === 0)
    return createNoOpAction(command, `variable ${variable} stays as it is`);
  const variableChange = createChange(
    secretIdBefore === undefined ? 'create' : secretIdAfter === undefined ? 'remove' : 'update',
    'variable',
    variable,
  );
  // The inputs of the hash with which the server detects that a plan is outdated. The id of the new value is left out,
  // because each preview generates a different one. The displayed differences are used instead.
  const basisInputs = [secretIdBefore, changes.map((entry) => [entry.name, entry.differences])];
  const losses = [
    ...deployPlan.losses,
    ...(secretIdAfter === undefined ? [`this deletes the stored value of ${variable}`] : []),
  ];
  return {
    plan: createPlan(deployPlan.command, basisInputs, {
      ...(losses.length > 0 && { losses, nameToConfirm: request.stack }),
      downtimes,
      changes: [variableChange, ...changes],
      notes: [...notes, ...unused.map((entry) => `no service has ${entry} yet. The next deploy can use it`)],
      warnings,
    }),
    async run() {
      const committed = await commitVariables(context, request);
      if (committed.planned.plan.operations.length > 0)
        await submitWithoutWaiting(context, committed.planned, { ...consent, message: committed.message });
      const text = `variable ${variable} of stack ${request.stack} is ${secretIdAfter === undefined ? 'removed' : 'set'}`;
      const deploy = await deployBranchWithVariables(context, request.stack, { ...lists, stored: committed.stored });
      if (!deploy) return { text };
      return {
        text: 'delay' in deploy ? `${text}, but ${deploy.delay}` : `${text}, and its branch is deployed with it`,
      };
    },
  };
}
