/** What a tab and the server send to each other. All of it is JSON over one WebSocket. */

import type { Role } from '../../lib/roles.js';

export type { Role };

export const SOCKET_PATH = '/socket';
export const SUBPROTOCOL = 'swarm-ts';
/** A browser cannot set headers of a WebSocket, so the token follows this prefix in a second subprotocol. */
export const TOKEN_PREFIX = 'token.';

/** The form of one call: a request, then any number of items from the server and of inputs from the tab. */
export interface Call<Request, Item, Input = never> {
  request: Request;
  item: Item;
  input: Input;
}

export type Nothing = Record<string, never>;

/** The tab chooses the `id` of each call. */
export type TabMessage =
  | { type: 'call'; id: number; name: string; request: unknown }
  | { type: 'input'; id: number; input: unknown }
  | { type: 'cancel'; id: number };

export type ServerMessage =
  | ({ type: 'hello' } & Hello)
  /** Sent every HEARTBEAT_MS, since a browser shows scripts no pings. */
  | { type: 'heartbeat'; time: number }
  | { type: 'item'; id: number; item: unknown }
  | { type: 'end'; id: number; failure?: Failure };

export const HEARTBEAT_MS = 2_000;

export interface Hello {
  name: string;
  role: Role;
  /** Those that the role `deploy` may change. */
  stacks: readonly string[];
  /** The name of the host that serves the page. */
  host: string;
  version: string;
  /** Of the page's files. A tab that has loaded others must load again. */
  build: string;
  /** All times are milliseconds since the epoch by the server's clock, unless their type is `string`. */
  time: number;
}

export interface Failure {
  /** Of lib/errors/. */
  code: string;
  message: string;
  /** Whether the same call may work a moment later. */
  isPassing: boolean;
}

/**
 * The only other route besides files. Each request has `Authorization: Bearer …`. POST exchanges the token of a link for
 * a `SignedIn`. GET tells whether a token still holds, and DELETE ends its sign-in.
 */
export const SIGN_IN_PATH = '/sign-in';

export interface SignedIn {
  token: string;
}
