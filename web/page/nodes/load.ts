/**
 * For each resource of a node: its capacity, how much the node's tasks have reserved, and how much is actually used.
 */
import type { NodeUse } from '../../protocol/nodes.js';
import type { NodeSummary } from '../../protocol/picture.js';
import { tasksOnNode } from '../link/cluster.js';
import { troubleWithPart } from '../ui/standing.js';
import type { Tone } from '../ui/tone.js';
import { bytesText, cpusText } from '../ui/words.js';

export interface Load {
  name: string;
  text: (amount: number) => string;
  /** 0 if unknown. */
  total: number;
  /** Undefined if not measured. */
  used: number | undefined;
  /** Undefined for a resource that cannot be reserved. */
  reserved?: number;
  /** The severity colour of the problem that the health rules report for this resource, if any. */
  trouble?: Tone | undefined;
}

/** The health rules for disks and memory use the same threshold. */
const HIGH = 0.9;

export const toneOfLoad = ({ used = 0, total, trouble }: Load): Tone =>
  total > 0 && used / total > HIGH ? (trouble ?? 'warn') : 'idle';

export function loadsOf(node: NodeSummary, last: NodeUse | undefined): Record<'cpu' | 'memory' | 'disk', Load> {
  // Usage is polled, so it may still be there for a node that has just gone down.
  const { cpu, memory, disk } = (node.isUp && last) || {};
  const tasks = tasksOnNode(node.id);
  const reserved = (what: 'cpus' | 'memory'): number => tasks.reduce((sum, task) => sum + task[what], 0);
  const trouble = (what: string) => troubleWithPart('node', node.name, (rule) => rule.startsWith(what))?.tone;
  return {
    cpu: { name: 'CPU', text: cpusText, total: node.cpus, used: cpu?.used, reserved: reserved('cpus') },
    memory: {
      name: 'Memory',
      text: bytesText,
      total: memory?.total ?? node.memory,
      used: memory?.used,
      reserved: reserved('memory'),
      trouble: trouble('memory'),
    },
    disk: {
      name: 'Fullest disk',
      text: bytesText,
      total: disk?.total ?? 0,
      used: disk?.used,
      trouble: trouble('disk'),
    },
  };
}
