/** The URLs at which browsers reach the web UI that managers serve. */
import { formatAddr } from '../../proto/rpc/address.js';
import type { Node } from '../../proto/types.js';
import { servedAt } from '../node/served-at.js';

/** Returns origins such as "https://10.0.0.1:2443". Those of the node `localNodeId` come first. */
export const pageOrigins = (nodes: Iterable<Node>, here?: string): string[] => [
  ...new Set(servedAt(nodes, 'page', here).map((at) => `https://${formatAddr(at)}`.replace(/:443$/, ''))),
];

/** Browsers do not send the URL fragment (after "#"), so the token appears in no server log. */
export const linkTo = (origin: string, token: string): string => `${origin}/#token=${token}`;
