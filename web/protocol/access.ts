/** The view Access. */
import type { Call, Nothing, Role } from './messages.js';

export interface Holder {
  id: string;
  name: string;
  role: Role;
  stacks: readonly string[];
  /** `local`: signed in at this `swarm ui`. `team`: signed in at the managers. `invited`: the link is not used yet. */
  state: 'local' | 'team' | 'invited' | 'certificate';
  since: number;
  /** Null: until `swarm ui` ends. */
  until: number | null;
  /** Who has made the link. "": not known. */
  invitedBy: string;
  /** Whether this is the sign-in of the browser that asks. */
  isOwn: boolean;
}

export interface Access {
  holders: Holder[];
  /** Why the team's sign-ins are missing. Null: they are not. */
  teamFailure: string | null;
  /** Where the managers serve the page, such as "https://10.0.0.1:2443". */
  origins: string[];
  /** Whether `swarm ui` serves this page. */
  isLocal: boolean;
}

export interface AccessCalls {
  access: Call<Nothing, Access>;
}
