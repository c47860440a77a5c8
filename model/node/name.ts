import { shellQuote } from '../../lib/shell-quote.js';
import type { Node } from '../../proto/types.js';

/** Returns a node's display name: its configured name, else its hostname, else its id. */
export const getNodeName = (node: Node): string => node.spec.name || (node.description?.hostname ?? node.id);

/**
 * Returns the node's name for use in a command, or its id if the name is ambiguous. A host that was restored, or has
 * rejoined, has the same name as its former node.
 */
export function formatNodeArgument(node: Node, nodes: { values(): Iterable<Node> }): string {
  const name = getNodeName(node);
  const isAmbiguous = [...nodes.values()].some((other) => other.id !== node.id && getNodeName(other) === name);
  return isAmbiguous ? node.id : shellQuote(name);
}
