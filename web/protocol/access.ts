/**
 * The data of the Access view, which lists who may use the web UI. The web UI is served either by `swarm ui` on a
 * user's own machine, or by the managers for a whole team.
 */
import type { CallSignature, EmptyRequest, Role } from './messages.js';

/** A user who is signed in, or who has an unused sign-in link or a client certificate. */
export interface AccessEntry {
  id: string;
  name: string;
  role: Role;
  stacks: readonly string[];
  /**
   * `local`: signed in to this `swarm ui` process. `team`: signed in to the web UI that the managers serve. `invited`:
   * has a link that is not used yet.
   */
  state: 'local' | 'team' | 'invited' | 'certificate';
  since: number;
  /** When the access expires. Null: when `swarm ui` exits. */
  until: number | null;
  /** The user who created the link. "" if unknown. */
  invitedBy: string;
  /** Whether this is the sign-in of the requesting browser. */
  isOwn: boolean;
}

export interface AccessOverview {
  holders: AccessEntry[];
  /** Why the sign-ins that the managers store could not be listed. Null if they are included. */
  teamFailure: string | null;
  /** The URLs at which the managers serve the web UI, such as "https://10.0.0.1:2443". */
  origins: string[];
  /** Whether this web UI is served by `swarm ui`, and not by a manager. */
  isLocal: boolean;
}

export interface AccessCalls {
  access: CallSignature<EmptyRequest, AccessOverview>;
}
