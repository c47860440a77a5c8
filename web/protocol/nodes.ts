/** The web UI's calls for details about nodes: the data that the cluster summary (picture.ts) does not contain. */
import type { CopySummary } from '../../model/volume/copy-status.js';
import type { CallSignature, EmptyRequest } from './messages.js';

export interface ResourceUtilization {
  used: number;
  total: number;
}

/** The averages of the latest minute in the usage history. A resource is omitted if it was not measured. */
export interface NodeUsageSummary {
  id: string;
  /** In CPUs. */
  cpu?: ResourceUtilization;
  memory?: ResourceUtilization;
  /** The fuller of two disks: the one with the engine's data, and the one with swarmd's state. */
  disk?: ResourceUtilization;
}

/** Unknown values are "". */
export interface NodeDetails {
  hostname: string;
  /** Such as "linux/x86_64". */
  platform: string;
  joinedAt: string;
  downSince: string;
  /** The managers' message about the node's state. */
  message: string;
  managerAddress: string;
  engineVersion: string;
  engineLabels: Record<string, string>;
  /** When the node's certificate expires. */
  certificateEnd: string;
  /** The extra privileges that tasks may use on this node beyond a plain container (`swarmd --allow`). */
  allowed: string[];
  /** The requirements that the host does not meet, as `swarm check` reports them there. */
  shortcomings: string[];
  /** Null unless the node's availability is `drain`. */
  drain: DrainProgress | null;
}

export interface DrainProgress {
  /** When the tasks that cannot run elsewhere are stopped. "" means immediately. */
  deadline: string;
  /** The tasks that are still on the node. `reason` is "" for a task that is only waiting for its turn. */
  left: { taskId: string; reason: string }[];
}

/** A local volume that has a copy on the node. */
export interface NodeVolumeCopy {
  id: string;
  copy: CopySummary;
  services: string[];
}

/** A task's current usage, as its engine reports it. */
export interface TaskUsageSummary {
  id: string;
  /** In CPUs. */
  cpu: number;
  memory: number;
}

export interface NodeViewCalls {
  /** Covers only the nodes that are up. */
  'nodes.use': CallSignature<EmptyRequest, NodeUsageSummary[]>;
  'node.details': CallSignature<{ id: string }, NodeDetails>;
  /** Tasks that could not be measured are left out. */
  'node.tasks.use': CallSignature<{ id: string }, TaskUsageSummary[]>;
  'node.volumes': CallSignature<{ id: string }, NodeVolumeCopy[]>;
}
