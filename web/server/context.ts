/** The context that each call handler of the web UI gets. */
import type { Call } from '../../model/cluster-api.js';
import type { Holder } from '../../proto/rpc/caller.js';
import type { Backend } from './backend.js';
import type { Mirror } from './mirror.js';
import type { Picture } from './picture/picture.js';

export interface Context extends Backend {
  /** The signed-in user. */
  user: Holder;
  /** The options for calls to the manager. Its signal is aborted when the tab cancels the call or disconnects. */
  call: Call;
  /** The server's cached copy of the cluster state, which all tabs share. */
  mirror: Mirror;
  /** Publishes the cluster summary that every tab keeps. */
  picture: Picture;
}

/** Returns a context whose signal is never aborted, for work that must not be left half done when a tab disconnects. */
export const lasting = (context: Context): Context => ({
  ...context,
  call: { ...context.call, signal: new AbortController().signal },
});

/**
 * Returns call options with the user's own role, for responses that only a manager can redact. For example, the error
 * of a backup may quote the address of its target.
 */
export const asUser = ({ call, user }: Context): Call => ({ ...call, caller: { kind: 'user', holder: user } });
