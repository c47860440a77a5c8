/** The questions and orders for a process of simulated nodes, and its answers. */
import type { Millis } from '../../lib/clock.js';

export interface FleetState {
  running: number;
  /** Nodes with a status that no manager has confirmed as stored. */
  unconfirmed: number;
  /** By a manager's address: the nodes that have a session there, and have got their full set. */
  sessionsAt: Record<string, number>;
  sessionsBegun: number;
  /** By a manager's address: how many such sessions have ended there. Fleets before 0.22.0 do not count them. */
  sessionsEndedAt?: Record<string, number>;
}

/** A task has started or stopped on a node. */
export interface Run {
  what: 'started' | 'stopped';
  at: Millis;
  node: string;
  taskId: string;
  /** Such as "web.2". */
  slot: string;
}

/** The keys of the network records that a witness has. */
export interface Testimony {
  nodeId: string;
  networks: string[];
  /** Only the endpoints that serve. */
  serving: string[];
  ports: string[];
  peers: string[];
}

export interface FleetAnswers {
  count: FleetState;
  /** What has started and stopped since this was last asked. */
  runs: Run[];
  testify: Testimony[];
  /** Why sessions and attempts have ended since this was last asked: how often, by the text of the error. */
  endings: Record<string, number>;
  /** All nodes begin to send samples, spread over one period. */
  sample: null;
  /** The same, and each first fills the leader's window, so that the leader's memory is measured at full size. */
  'sample-with-past': null;
  /** One task fails. */
  fail: null;
  /** One more node ends its session, and falls silent. */
  'power-off': null;
  /** Reads the manager's metrics, as Prometheus would. The answer is their size. */
  scrape: number;
}

export type FleetOrder = keyof FleetAnswers;
