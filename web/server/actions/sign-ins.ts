/**
 * The web UI's action that ends someone's access: a sign-in, an unused sign-in link or a client certificate, as
 * `swarm access revoke` does. It also ends the local sign-ins of `swarm ui`, for which there is no
 * command. `prepare` returns the plan that the user confirms, and `run` carries it out. A `holder` is one such
 * credential with its user.
 */
import * as v from 'valibot';
import { listLocalSignIns, fetchClusterGrants } from '../access/holders.js';
import { nameSchema } from '../call-handler.js';
import {
  createChange,
  createNoOpAction,
  createPlan,
  formatSwarmCommand,
  type ActionHandlers,
} from './action-handler.js';

const SIGN_IN_TEXTS = { kind: 'sign-in of', note: 'its open tabs and terminals close at once' };
/**
 * `local`: signed in to this `swarm ui` process. `team`: signed in to the web UI that the managers serve. `invited`:
 * has an unused sign-in link.
 */
const TEXTS_BY_STATE = {
  local: SIGN_IN_TEXTS,
  team: SIGN_IN_TEXTS,
  invited: { kind: 'link for', note: 'the link will not work' },
  certificate: { kind: 'certificate of', note: 'its connections close at once' },
};

export const signInActions: ActionHandlers<'end-sign-in'> = {
  'end-sign-in': {
    schema: v.object({ kind: v.literal('end-sign-in'), id: nameSchema }),
    async prepare({ id }, context) {
      const localSignIn = listLocalSignIns(context).find((holder) => holder.id === id);
      const holder = localSignIn ?? (await fetchClusterGrants(context)).find((candidate) => candidate.id === id);
      if (!holder) return createNoOpAction('', 'this sign-in has ended already');
      const { kind, note } = TEXTS_BY_STATE[holder.state];
      return {
        plan: createPlan(localSignIn ? '' : formatSwarmCommand('access', 'revoke', id), [id, holder.state], {
          changes: [createChange('remove', kind, holder.name, { why: `with the role ${holder.role}` })],
          notes: [note],
          warnings: holder.isOwn ? ['this browser is signed out, and needs a new link'] : [],
        }),
        async run() {
          if (localSignIn) await context.localSignIns?.end(id);
          else await context.cluster.revokeGrants({ ref: id, with_certificates: true }, context.call);
          return { text: `the ${kind} ${holder.name} has ended` };
        },
      };
    },
  },
};
