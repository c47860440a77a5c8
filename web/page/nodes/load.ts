/** What a node has, what its tasks have reserved, and what is really used. */
import { useMemo } from 'preact/hooks';
import type { NodeUse } from '../../protocol/nodes.js';
import type { NodeSummary } from '../../protocol/picture.js';
import { useAnswer } from '../link/calls.js';
import { tasksOnNode } from '../link/cluster.js';
import { bytesText, cpusText } from '../ui/words.js';

export interface Load {
  name: string;
  text: (amount: number) => string;
  /** 0: not known. */
  total: number;
  /** Undefined: not measured. */
  used: number | undefined;
  /** Undefined: it cannot be reserved. */
  reserved?: number;
}

/** Returns the use of each node, by its id. */
export function useNodesUse(): ReadonlyMap<string, NodeUse> {
  const { data } = useAnswer('nodes.use', {});
  return useMemo(() => new Map(data?.map((use) => [use.id, use])), [data]);
}

export function loadsOf(node: NodeSummary, last: NodeUse | undefined): Record<'cpu' | 'memory' | 'disk', Load> {
  // The use is asked for less often than the state changes.
  const { cpu, memory, disk } = (node.isUp && last) || {};
  const tasks = tasksOnNode(node.id);
  const reserved = (what: 'cpus' | 'memory'): number => tasks.reduce((sum, task) => sum + task[what], 0);
  return {
    cpu: { name: 'CPU', text: cpusText, total: node.cpus, used: cpu?.used, reserved: reserved('cpus') },
    memory: {
      name: 'Memory',
      text: bytesText,
      total: memory?.total ?? node.memory,
      used: memory?.used,
      reserved: reserved('memory'),
    },
    disk: { name: 'Fullest disk', text: bytesText, total: disk?.total ?? 0, used: disk?.used },
  };
}
