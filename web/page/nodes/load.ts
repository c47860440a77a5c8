/** What a node has, what its tasks have reserved, and what is really used. */
import type { NodeUse } from '../../protocol/nodes.js';
import type { NodeSummary } from '../../protocol/picture.js';
import { tasksOnNode } from '../link/cluster.js';
import { troubleWithPart } from '../ui/standing.js';
import type { Tone } from '../ui/tone.js';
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
  /** Of what the rules find about it. */
  trouble?: Tone | undefined;
}

/** The rules about disks and memory begin at the same share. */
const HIGH = 0.9;

export const toneOfLoad = ({ used = 0, total, trouble }: Load): Tone =>
  total > 0 && used / total > HIGH ? (trouble ?? 'warn') : 'idle';

export function loadsOf(node: NodeSummary, last: NodeUse | undefined): Record<'cpu' | 'memory' | 'disk', Load> {
  // The use is asked for less often than the state changes.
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
