import { shortenId } from '../../../lib/human.js';
import { urls } from '../router.js';
import { nodes, getNodeRef } from '../link/cluster.js';

export function NodeLink({ id }: { id: string }) {
  const node = nodes.get(id);
  if (!node) return <span class="soft">removed node {shortenId(id)}</span>;
  return (
    <a class="link name" href={urls.node(getNodeRef(node))}>
      {node.name}
    </a>
  );
}
