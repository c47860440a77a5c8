/** One task, which may have ended. */
import type { Call } from './messages.js';
import type { TaskSummary } from './picture.js';

/** 0: not set. */
export interface Amounts {
  cpus: number;
  memory: number;
}

export interface TaskDetails {
  summary: TaskSummary;
  /** "web.2". */
  name: string;
  /** "": it was removed. */
  service: string;
  /** As `swarm service ps` calls it, such as "preparing". */
  state: string;
  /** When it has reached that state. */
  since: string;
  createdAt: string;
  /** Why it waits or has failed, in full. "": there is nothing to say. */
  why: string;
  /** Of the engine, such as that the kernel cannot apply a limit. */
  warning: string;
  /** Null: it has not ended, or has never run. */
  exitCode: number | null;
  hasRun: boolean;
  image: string;
  containerId: string;
  /** `network` is "" if it is removed. */
  addresses: { network: string; addresses: string[] }[];
  /** Those that it publishes on its node: "8080:80/tcp". */
  ports: string[];
  reservations: Amounts;
  limits: Amounts;
  /** The other tasks of its slot that the managers still have, the newest first. */
  others: { summary: TaskSummary; createdAt: string }[];
}

/** What `swarm task why` says. */
export interface Explanation {
  summary: string;
  /** Nodes of which the same is said are together. The task's own node comes first, then those that could run it. */
  verdicts: { nodeIds: string[]; says: string[]; fits: boolean }[];
}

export interface TaskCalls {
  'task.details': Call<{ id: string }, TaskDetails>;
  'task.why': Call<{ id: string }, Explanation>;
}
