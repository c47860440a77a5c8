import * as v from 'valibot';
import { swarmError } from '../../../lib/errors.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { mayAct } from '../../protocol/roles.js';
import type { Action, ActionCalls, Outcome } from '../../protocol/actions.js';
import { lasting, type Context } from '../context.js';
import { query, type Rows, type Shape } from '../row.js';
import { backupSetKinds } from './backup-sets.js';
import { checkBasis } from './basis.js';
import { channelKinds } from './channels.js';
import type { Kind, Kinds, Prepared } from './kind.js';
import { nodeKinds } from './nodes.js';
import { promotionKinds } from './promotions.js';
import { rollbackKinds } from './rollbacks.js';
import { serviceKinds } from './services.js';
import { signInKinds } from './sign-ins.js';
import { silenceKinds } from './silences.js';
import { variableKinds } from './variables.js';
import { volumeKinds } from './volumes.js';

/**
 * Handles the calls that plan and run the web UI's actions. The compiler requires a handler for each kind of action.
 */
const KINDS: Kinds<Action['kind']> = {
  ...serviceKinds,
  ...rollbackKinds,
  ...variableKinds,
  ...promotionKinds,
  ...nodeKinds,
  ...volumeKinds,
  ...backupSetKinds,
  ...silenceKinds,
  ...channelKinds,
  ...signInKinds,
};

const kindOf = (name: Action['kind']): Kind<Action> => KINDS[name];
const withKind = v.object({ kind: v.picklist(Object.keys(KINDS) as Action['kind'][]) });
const action: Shape<Action> = v.lazy((input) => (v.is(withKind, input) ? kindOf(input.kind).shape : v.never()));

/**
 * Checks the role even for a plan, since plans read the server's cached cluster state (the mirror), in which no values
 * are hidden.
 */
async function prepare(asked: Action, context: Context): Promise<Prepared> {
  const { user, mirror, call } = context;
  if (user.role !== 'admin') await mirror.loaded(call.signal);
  const stackOf = (service: string): string => mirror.state.serviceNamed(service).spec.labels[STACK_LABEL] ?? '';
  if (!mayAct(user, asked, stackOf)) throw swarmError('PAGE_ROLE_REFUSED', { needed: 'admin', role: user.role });
  return kindOf(asked.kind).prepare(asked, context);
}

async function run(asked: Action, basis: string, context: Context): Promise<Outcome> {
  const prepared = await prepare(asked, lasting(context));
  checkBasis(prepared.plan, basis);
  return prepared.run();
}

export const actionRows: Rows<ActionCalls> = {
  'action.plan': query('deploy', action, async (asked, context) => (await prepare(asked, context)).plan),
  'action.run': query('deploy', v.object({ action, basis: v.string() }), (asked, context) =>
    run(asked.action, asked.basis, context),
  ),
};
