import { useMemo } from 'preact/hooks';
import type { NodeUsageSummary } from '../../protocol/nodes.js';
import { useServerCall } from '../link/calls.js';

/** Returns the resource usage of each node, by node id. */
export function useNodeUsage(): ReadonlyMap<string, NodeUsageSummary> {
  const { data } = useServerCall('nodes.use', {});
  return useMemo(() => new Map(data?.map((usage) => [usage.id, usage])), [data]);
}
