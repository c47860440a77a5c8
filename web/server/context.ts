/** What each call gets. */
import type { Call } from '../../model/cluster-api.js';
import type { Role } from '../protocol/messages.js';
import type { Backend } from './backend.js';
import type { Mirror } from './mirror.js';
import type { Picture } from './picture/picture.js';

/** Who is signed in. */
export interface User {
  /** Of the sign-in. */
  id: string;
  name: string;
  role: Role;
}

export interface Context extends Backend {
  user: User;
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
