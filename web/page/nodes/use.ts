import { useMemo } from 'preact/hooks';
import type { NodeUse } from '../../protocol/nodes.js';
import { useAnswer } from '../link/calls.js';

/** Returns the resource usage of each node, by node id. */
export function useNodesUse(): ReadonlyMap<string, NodeUse> {
  const { data } = useAnswer('nodes.use', {});
  return useMemo(() => new Map(data?.map((use) => [use.id, use])), [data]);
}
