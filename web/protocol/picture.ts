/**
 * The cluster summary: a slim copy of the nodes, services, tasks and health, which each browser tab of the web UI
 * keeps. The call that streams it is named `picture`. Views fetch details with other calls.
 */
import type { Health } from '../../proto/gen/swarm/v1/Health.js';
import type { CallSignature, EmptyRequest } from './messages.js';

export interface NodeSummary {
  id: string;
  name: string;
  address: string;
  role: 'leader' | 'manager' | 'worker';
  isUp: boolean;
  availability: 'active' | 'pause' | 'drain';
  labels: Record<string, string>;
  /** The version of the node's swarmd. "" if the node has never connected. */
  version: string;
  cpus: number;
  memory: number;
}

export interface ServiceSummary {
  id: string;
  name: string;
  /** "" if the service belongs to no stack. */
  stack: string;
  image: string;
  mode: 'replicated' | 'global' | 'replicated_job' | 'global_job';
  /**
   * The number of tasks that are running and get traffic, and the desired number. For a job: the completed tasks, and
   * the required completions.
   */
  up: number;
  wanted: number;
  activity: 'none' | 'stopped' | 'updating' | 'rolling_back' | 'paused' | 'canary';
  /** Such as "8080:80/tcp". */
  ports: string[];
  /** The host names of the service's routes. */
  hosts: string[];
  /**
   * The percentage of requests that currently goes to canaries. Null if there are no canaries, or if they get the same
   * share as other tasks.
   */
  canaryPercent: number | null;
}

/** Terminated tasks are omitted, unless they are still the latest task of their slot. */
export interface TaskSummary {
  id: string;
  serviceId: string;
  /** "" if the task has no node yet. */
  nodeId: string;
  /** 0 for a task of a global service. */
  slot: number;
  phase: TaskDisplayPhase;
  /** `old`: the task runs an earlier version than its service specifies. */
  version: 'current' | 'old' | 'canary';
  /** The CPUs and the memory that are currently reserved for the task on its node. */
  cpus: number;
  memory: number;
  /** Why the task is waiting or has failed. May be "". */
  why: string;
}

/** `waiting`: for a node, other services, data, or the end of a restart delay. `lost`: the task's node is down. */
export type TaskDisplayPhase =
  | 'waiting'
  | 'starting'
  | 'running'
  | 'unready'
  | 'draining'
  | 'stopping'
  | 'lost'
  | 'failed'
  | 'done';

export interface TableChange<Row> {
  put: Row[];
  remove: string[];
}

export interface ClusterSummaryUpdate {
  /** If set, this update replaces all nodes, services and tasks that the tab has. */
  isWhole?: true;
  nodes?: TableChange<NodeSummary>;
  services?: TableChange<ServiceSummary>;
  tasks?: TableChange<TaskSummary>;
  health?: Omit<Health, 'time' | 'traffic'>;
  /** Separate from `health`, since traffic changes with each sample, and nearly every view reads `health`. */
  traffic?: Health['traffic'];
  /** Null means that the summary is current again. */
  outage?: SummaryOutage | null;
}

/** Reports that the server cannot confirm that its copy of the cluster state is current. */
export interface SummaryOutage {
  /** When the state was last confirmed. Null if it has not been since the server started. */
  since: number | null;
  why: string;
}

export interface PictureCalls {
  picture: CallSignature<EmptyRequest, ClusterSummaryUpdate>;
}
