/**
 * For each resource of a node: its capacity, how much the node's tasks have reserved, and how much is actually used.
 */
import type { NodeUsageSummary } from '../../protocol/nodes.js';
import type { NodeSummary } from '../../protocol/picture.js';
import { listNodeTasks } from '../link/cluster.js';
import { findProblemStatusByRule } from '../ui/object-status.js';
import type { StatusTone } from '../ui/tone.js';
import { formatSize, formatCpus } from '../ui/format.js';

export interface ResourceLoad {
  name: string;
  format: (amount: number) => string;
  /** 0 if unknown. */
  total: number;
  /** Undefined if not measured. */
  used: number | undefined;
  /** Undefined for a resource that cannot be reserved. */
  reserved?: number;
  /** The severity colour of the problem that the health rules report for this resource, if any. */
  problemTone?: StatusTone | undefined;
}

/** The health rules for disks and memory use the same threshold. */
const HIGH_USAGE_FRACTION = 0.9;

/** Returns the colour of a resource's display: neutral ('idle') unless the resource is nearly full. */
export const getLoadTone = ({ used = 0, total, problemTone }: ResourceLoad): StatusTone =>
  total > 0 && used / total > HIGH_USAGE_FRACTION ? (problemTone ?? 'warn') : 'idle';

export function computeNodeLoads(
  node: NodeSummary,
  lastUsage: NodeUsageSummary | undefined,
): Record<'cpu' | 'memory' | 'disk', ResourceLoad> {
  // Ignore the usage of a node that is down. Usage is polled, so the last values may still be there.
  const { cpu, memory, disk } = (node.isUp && lastUsage) || {};
  const tasks = listNodeTasks(node.id);
  const sumReserved = (resource: 'cpus' | 'memory'): number => tasks.reduce((sum, task) => sum + task[resource], 0);
  const findProblemTone = (rulePrefix: string) =>
    findProblemStatusByRule('node', node.name, (rule) => rule.startsWith(rulePrefix))?.tone;
  return {
    cpu: { name: 'CPU', format: formatCpus, total: node.cpus, used: cpu?.used, reserved: sumReserved('cpus') },
    memory: {
      name: 'Memory',
      format: formatSize,
      total: memory?.total ?? node.memory,
      used: memory?.used,
      reserved: sumReserved('memory'),
      problemTone: findProblemTone('memory'),
    },
    disk: {
      name: 'Fullest disk',
      format: formatSize,
      total: disk?.total ?? 0,
      used: disk?.used,
      problemTone: findProblemTone('disk'),
    },
  };
}
