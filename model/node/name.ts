import { shellQuote } from '../../lib/shell-quote.js';
import type { Node } from '../../proto/types.js';

/** Returns a node's name for people: its given name, else its hostname, else its id. */
export const nodeName = (node: Node): string => node.spec.name || (node.description?.hostname ?? node.id);

/** Returns how a command names the node. A host that was restored, or has joined again, shares its name with another. */
export function nodeArgument(node: Node, nodes: { values(): Iterable<Node> }): string {
  const name = nodeName(node);
  const isAmbiguous = [...nodes.values()].some((other) => other.id !== node.id && nodeName(other) === name);
  return isAmbiguous ? node.id : shellQuote(name);
}
