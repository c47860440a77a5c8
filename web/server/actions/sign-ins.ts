/**
 * The web UI's action for `swarm ui revoke` and `swarm access revoke`. It also ends the local sign-ins of `swarm ui`,
 * for which there is no command.
 */
import * as v from 'valibot';
import { localHolders, teamHolders } from '../access/holders.js';
import { name } from '../row.js';
import { change, needless, planOf, swarm, type Kinds } from './kind.js';

const SIGN_IN = { kind: 'sign-in of', note: 'its open tabs and terminals close at once', noun: 'ui' };
/** `noun` is the `swarm` subcommand that revokes this kind of access. */
const WORDS = {
  local: SIGN_IN,
  team: SIGN_IN,
  invited: { kind: 'link for', note: 'the link will not work', noun: 'ui' },
  certificate: { kind: 'certificate of', note: 'its connections close at once', noun: 'access' },
};

export const signInKinds: Kinds<'end-sign-in'> = {
  'end-sign-in': {
    shape: v.object({ kind: v.literal('end-sign-in'), id: name }),
    async prepare({ id }, context) {
      const local = localHolders(context).find((holder) => holder.id === id);
      const holder = local ?? (await teamHolders(context)).find((each) => each.id === id);
      if (!holder) return needless('', 'this sign-in has ended already');
      const { kind, note, noun } = WORDS[holder.state];
      return {
        plan: planOf(local ? '' : swarm(noun, 'revoke', id), [id, holder.state], {
          changes: [change('remove', kind, holder.name, { why: `with the role ${holder.role}` })],
          notes: [note],
          warnings: holder.isOwn ? ['this browser is signed out, and needs a new link'] : [],
        }),
        async run() {
          if (local) await context.localSignIns?.end(id);
          else await context.cluster.revokeGrants({ ref: id, with_certificates: true }, context.call);
          return { text: `the ${kind} ${holder.name} has ended` };
        },
      };
    },
  },
};
