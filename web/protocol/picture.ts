/** The picture: a slim copy of the cluster's state, which each tab keeps. Views ask for details by other calls. */
import type { Health } from '../../proto/gen/swarm/v1/Health.js';
import type { Call, Nothing } from './messages.js';

export interface NodeSummary {
  id: string;
  name: string;
  address: string;
  role: 'leader' | 'manager' | 'worker';
  isUp: boolean;
  availability: 'active' | 'pause' | 'drain';
  labels: Record<string, string>;
  /** Of its swarmd. "": it does not say. */
  version: string;
  cpus: number;
  memory: number;
}

export interface ServiceSummary {
  id: string;
  name: string;
  /** "": none. */
  stack: string;
  image: string;
  mode: 'replicated' | 'global' | 'replicated_job' | 'global_job';
  /** The tasks that serve, and how many should. For a job: those that have completed, and how many must. */
  up: number;
  wanted: number;
  activity: 'none' | 'stopped' | 'updating' | 'rolling_back' | 'paused' | 'canary';
  /** "8080:80/tcp". */
  ports: string[];
  /** Of its routes. */
  hosts: string[];
  /** The share of the requests to its routes that canaries get now. Null: there are none, or they count like other tasks. */
  canaryPercent: number | null;
  /** Its stack file has a top-level `x-backup`. */
  hasStackBackup: boolean;
}

/** Tasks that have ended are left out, unless they are the last word of their slot. */
export interface TaskSummary {
  id: string;
  serviceId: string;
  /** "": it has no node yet. */
  nodeId: string;
  /** 0: of a global service. */
  slot: number;
  phase: Phase;
  /** `old`: it runs an earlier version than its service asks for. */
  version: 'current' | 'old' | 'canary';
  /** What is reserved for it on its node now. */
  cpus: number;
  memory: number;
  /** Why it waits, or has failed. "": there is nothing to say. */
  why: string;
}

/** `waiting`: for a node, other services, data, or the end of a restart delay. `lost`: its node is down. */
export type Phase = 'waiting' | 'starting' | 'running' | 'unready' | 'stopping' | 'lost' | 'failed' | 'done';

export interface TableChange<Row> {
  put: Row[];
  remove: string[];
}

export interface PictureChange {
  /** It replaces all nodes, services and tasks that the tab has. */
  isWhole?: true;
  nodes?: TableChange<NodeSummary>;
  services?: TableChange<ServiceSummary>;
  tasks?: TableChange<TaskSummary>;
  health?: Omit<Health, 'time' | 'traffic'>;
  /** Apart from the health, since it changes with each sample, and nearly every view reads the health. */
  traffic?: Health['traffic'];
  /** Null: the picture is current. */
  outage?: Outage | null;
}

/** The server cannot tell whether its copy of the state is current. */
export interface Outage {
  /** When it last could. Null: never since it has started. */
  since: number | null;
  why: string;
}

export interface PictureCalls {
  picture: Call<Nothing, PictureChange>;
}
