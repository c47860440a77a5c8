/** What each call gets. */
import type { Call } from '../../model/cluster-api.js';
import type { Holder } from '../../proto/rpc/caller.js';
import type { Backend } from './backend.js';
import type { Mirror } from './mirror.js';
import type { Picture } from './picture/picture.js';

export interface Context extends Backend {
  /** Who is signed in. */
  user: Holder;
  /** Its signal is aborted when the tab cancels the call or goes away. */
  call: Call;
  mirror: Mirror;
  picture: Picture;
}

/** For work that a tab which goes away must not leave half done. */
export const lasting = (context: Context): Context => ({
  ...context,
  call: { ...context.call, signal: new AbortController().signal },
});

/** For a view whose answers only a manager can redact: errors of backups may quote the address of their target. */
export const asUser = ({ call, user }: Context): Call => ({ ...call, caller: { kind: 'user', holder: user } });
