/** The messages between a browser tab and the web UI's server. All are JSON, sent over one WebSocket. */

import type { Role } from '../../lib/roles.js';

export type { Role };

export const SOCKET_PATH = '/socket';
export const SUBPROTOCOL = 'swarm-ts';
/** Browsers cannot set headers on a WebSocket, so the token is sent as a second subprotocol, after this prefix. */
export const TOKEN_PREFIX = 'token.';

/**
 * The types of one call: the tab sends a request, and then the server streams any number of items, while the tab may
 * send inputs.
 */
export interface CallSignature<Request, Item, Input = never> {
  request: Request;
  item: Item;
  input: Input;
}

export type EmptyRequest = Record<string, never>;

/** The tab chooses the `id` of each call. */
export type TabMessage =
  | { type: 'call'; id: number; name: string; request: unknown }
  | { type: 'input'; id: number; input: unknown }
  | { type: 'cancel'; id: number };

export type ServerMessage =
  | ({ type: 'hello' } & ServerHello)
  /** Sent every HEARTBEAT_MS, since scripts in a browser cannot see WebSocket pings. */
  | { type: 'heartbeat'; time: number }
  | { type: 'item'; id: number; item: unknown }
  | { type: 'end'; id: number; failure?: WebUiCallFailure };

export const HEARTBEAT_MS = 2_000;

/** The server's first message. `name` and `role` are those of the signed-in user. */
export interface ServerHello {
  name: string;
  role: Role;
  /** The stacks that a user with the role `deploy` may change. */
  stacks: readonly string[];
  /** The name of the host that serves the web UI. */
  host: string;
  version: string;
  /** A hash of the web UI's static files. A tab that has loaded another build must reload. */
  build: string;
  /** All times are milliseconds since the Unix epoch by the server's clock, unless their type is `string`. */
  time: number;
}

export interface WebUiCallFailure {
  /** An error code from lib/errors/. */
  code: string;
  message: string;
  /** Whether the failure is transient, so that a retry may succeed. */
  isPassing: boolean;
}

/**
 * The only HTTP route besides the static files and the socket. Each request has `Authorization: Bearer …`. POST
 * exchanges the token of a sign-in link for a `SignInResponse`. GET checks whether a token is still valid, and DELETE
 * signs it out.
 */
export const SIGN_IN_PATH = '/sign-in';

export interface SignInResponse {
  token: string;
}
