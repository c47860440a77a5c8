/** The URLs at which browsers reach the web UI that managers serve. */
import { formatAddr } from '../../proto/rpc/address.js';
import type { Node } from '../../proto/types.js';
import { listServedAddresses } from '../node/served-at.js';

/**
 * Returns origins such as "https://10.0.0.1:2443". Those of the node `localNodeId` come first. `page` is the field of a
 * node's description that has the web UI's address.
 */
export const listWebUiOrigins = (nodes: Iterable<Node>, localNodeId?: string): string[] => [
  ...new Set(
    listServedAddresses(nodes, 'page', localNodeId).map((address) =>
      `https://${formatAddr(address)}`.replace(/:443$/, ''),
    ),
  ),
];

/** Browsers do not send the URL fragment (after "#"), so the token appears in no server log. */
export const buildSignInLink = (origin: string, token: string): string => `${origin}/#token=${token}`;
