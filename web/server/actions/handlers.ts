import * as v from 'valibot';
import { fetchStackFollows } from '../../../client/stack/follows.js';
import { swarmError } from '../../../lib/errors.js';
import { capitalize } from '../../../lib/human.js';
import { watchForPauses } from '../../../model/follow/pause.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { canRunAction } from '../../protocol/roles.js';
import type { WebUiAction, ActionCalls, ActionResult } from '../../protocol/actions.js';
import { withoutCancellation, type WebUiCallContext } from '../context.js';
import { defineQuery, type CallHandlerMap, type InputSchema } from '../call-handler.js';
import { backupSetActions } from './backup-sets.js';
import { checkBasis } from './basis.js';
import { channelActions } from './channels.js';
import { followActions } from './follows.js';
import type { ActionHandler, ActionHandlers, PreparedAction } from './action-handler.js';
import { nodeRestoreActions } from './node-restore.js';
import { nodeActions } from './nodes.js';
import { promotionActions } from './promotions.js';
import { rollbackActions } from './rollbacks.js';
import { serviceActions } from './services.js';
import { signInActions } from './sign-ins.js';
import { silenceActions } from './silences.js';
import { stackActions } from './stacks.js';
import { variableActions } from './variables.js';
import { volumeActions } from './volumes.js';

/**
 * Handles the calls that plan and execute the web UI's actions, such as a rollback. A plan is a dry run for the user to
 * confirm. It comes with a hash of the state that it was made from (`basis`), and the action is refused if that state
 * has changed since. The compiler requires a handler for each kind of action. 'deploy' is the lowest role that may make
 * these calls.
 */
const ACTION_HANDLERS: ActionHandlers<WebUiAction['kind']> = {
  ...serviceActions,
  ...rollbackActions,
  ...stackActions,
  ...followActions,
  ...variableActions,
  ...promotionActions,
  ...nodeActions,
  ...nodeRestoreActions,
  ...volumeActions,
  ...backupSetActions,
  ...silenceActions,
  ...channelActions,
  ...signInActions,
};

const getActionHandler = (kind: WebUiAction['kind']): ActionHandler<WebUiAction> => ACTION_HANDLERS[kind];
const kindSchema = v.object({ kind: v.picklist(Object.keys(ACTION_HANDLERS) as WebUiAction['kind'][]) });
const actionSchema: InputSchema<WebUiAction> = v.lazy((input) =>
  v.is(kindSchema, input) ? getActionHandler(input.kind).schema : v.never(),
);

/**
 * Returns the action's plan, and a function that runs it. Throws PAGE_ROLE_REFUSED if the web UI's user lacks the role.
 * The role is checked even for a plan, since plans read the server's cache of the cluster state (`mirror`), which does
 * not hide the values that a role may not see.
 */
async function prepareAction(action: WebUiAction, context: WebUiCallContext): Promise<PreparedAction> {
  const { user, mirror, call } = context;
  if (user.role !== 'admin') await mirror.waitUntilLoaded(call.signal);
  const getServiceStack = (service: string): string =>
    mirror.state.requireService(service).spec.labels[STACK_LABEL] ?? '';
  if (!canRunAction(user, action, getServiceStack))
    throw swarmError('PAGE_ROLE_REFUSED', { needed: 'admin', role: user.role });
  return getActionHandler(action.kind).prepare(action, context);
}

async function runAction(action: WebUiAction, planStateHash: string, context: WebUiCallContext): Promise<ActionResult> {
  const prepared = await prepareAction(action, withoutCancellation(context));
  checkBasis(prepared.plan, planStateHash);
  const listNewPauses = watchForPauses(() => fetchStackFollows(context));
  const result = await prepared.run();
  // Those actions say themselves what becomes of the following.
  const pauses = action.kind in followActions ? [] : await listNewPauses();
  return { ...result, text: [result.text, ...pauses.map(capitalize)].join('. ') };
}

export const actionCallHandlers: CallHandlerMap<ActionCalls> = {
  'action.plan': defineQuery(
    'deploy',
    actionSchema,
    async (request, context) => (await prepareAction(request, context)).plan,
  ),
  'action.run': defineQuery('deploy', v.object({ action: actionSchema, basis: v.string() }), (request, context) =>
    runAction(request.action, request.basis, context),
  ),
};
