import { shortId } from '../../../lib/human.js';
import { to } from '../address.js';
import { nodes, refOfNode } from '../link/cluster.js';

export function NodeLink({ id }: { id: string }) {
  const node = nodes.get(id);
  if (!node) return <span class="soft">removed node {shortId(id)}</span>;
  return (
    <a class="link name" href={to.node(refOfNode(node))}>
      {node.name}
    </a>
  );
}
