/** The messages with which the web UI's server describes one task to the browser. The task may have terminated. */
import type { CallSignature } from './messages.js';
import type { TaskSummary } from './picture.js';

/** CPUs and memory that a task reserves, or is limited to. 0 means not set. */
export interface ResourceAmounts {
  cpus: number;
  memory: number;
}

export interface TaskDetails {
  summary: TaskSummary;
  /** Such as "web.2". */
  name: string;
  /** The service's name. "" if the service was removed. */
  service: string;
  /** The state as `swarm service ps` shows it, such as "preparing". */
  state: string;
  /** When the task reached that state. */
  since: string;
  createdAt: string;
  /** Why the task is waiting or has failed, not truncated. May be "". */
  why: string;
  /** A warning from the engine, for example that the kernel cannot apply a limit. */
  warning: string;
  /** Null if the task has not terminated, or has never run. */
  exitCode: number | null;
  hasRun: boolean;
  image: string;
  containerId: string;
  /** `network` is "" if the network was removed. */
  addresses: { network: string; addresses: string[] }[];
  /** The ports that the task publishes on its node, such as "8080:80/tcp". */
  ports: string[];
  reservations: ResourceAmounts;
  limits: ResourceAmounts;
  /** The other tasks of the same slot that the managers still keep, the newest first. */
  others: { summary: TaskSummary; createdAt: string }[];
}

/** Explains a task's placement, as `swarm task why` does. */
export interface TaskPlacementReport {
  summary: string;
  /**
   * Nodes with the same reasons (`says`) share an entry. The task's own node comes first, then the nodes that could run
   * it (`fits`).
   */
  verdicts: { nodeIds: string[]; says: string[]; fits: boolean }[];
}

export interface TaskCalls {
  'task.details': CallSignature<{ id: string }, TaskDetails>;
  'task.why': CallSignature<{ id: string }, TaskPlacementReport>;
}
