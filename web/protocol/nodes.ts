/** What the picture does not say about nodes. */
import type { Call, Nothing } from './messages.js';

export interface Fill {
  used: number;
  total: number;
}

/** The means of the last minute that the history has. A measure that is missing was not measured. */
export interface NodeUse {
  id: string;
  /** In processors. */
  cpu?: Fill;
  memory?: Fill;
  /** The fuller one of the disks with the engine's data and with swarmd's state. */
  disk?: Fill;
}

/** A text that is "" is not known. */
export interface NodeDetails {
  hostname: string;
  /** "linux/x86_64". */
  platform: string;
  joinedAt: string;
  downSince: string;
  /** The managers' remark on its state. */
  message: string;
  managerAddress: string;
  engineVersion: string;
  engineLabels: Record<string, string>;
  certificateEnd: string;
  /** What tasks may do there beyond a plain container. */
  allowed: string[];
  /** What its host lacks, as `swarm check` says it there. */
  shortcomings: string[];
  /** Null: it is not drained. */
  drain: Drain | null;
}

export interface Drain {
  /** When tasks stop that cannot run elsewhere. "": at once. */
  deadline: string;
  /** `reason` is "" for a task whose turn has not come yet. */
  left: { taskId: string; reason: string }[];
}

/** A local volume that has a copy on the node. */
export interface NodeVolume {
  id: string;
  /** `true`: the copy that tasks use. The others are as in `swarm volume ls`. */
  copy: 'true' | 'stale' | 'split' | 'copied';
  services: string[];
}

/** What a task uses now, as its engine says. */
export interface TaskUse {
  id: string;
  /** In processors. */
  cpu: number;
  memory: number;
}

export interface NodeCalls {
  /** Of the nodes that are up. */
  'nodes.use': Call<Nothing, NodeUse[]>;
  'node.details': Call<{ id: string }, NodeDetails>;
  /** Tasks that could not be measured are left out. */
  'node.tasks.use': Call<{ id: string }, TaskUse[]>;
  'node.volumes': Call<{ id: string }, NodeVolume[]>;
}
