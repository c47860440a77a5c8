/** What the benchmarks need of another orchestrator. */
import type { Lab } from '../../e2e/lab/lab.js';
import { run } from '../../e2e/lab/run.js';

export const MANAGERS = 3;

export type Hosts = readonly [string, ...string[]];

export interface Peer {
  /** With the settings that are not defaults. */
  name: string;
  /** The longest time between two heartbeats of a node. */
  heartbeatMs: number;
  /** The first three hosts become managers. All hosts run tasks. */
  form(lab: Lab, hosts: Hosts): Promise<PeerCluster>;
}

/** `via` is the manager that gets the request. */
export interface PeerCluster {
  version(): Promise<string>;
  /** Spreads sleeping containers over the hosts, and waits until they run. */
  runService(replicas: number): Promise<void>;
  /** Waits until all managers vote and all nodes are ready. Returns the leader's host. */
  settled(): Promise<string>;
  isDown(via: string, host: string): Promise<boolean>;
  /** Stores the number in a service without replicas, and creates that service if it is missing. */
  write(via: string, service: string, number: number): Promise<void>;
  /** The lab's name for a manager's daemon, as in /run/lab/NAME.pid. */
  readonly daemon: string;
  startDaemon(host: string): Promise<void>;
}

/** Prints `advice` if one of the programs is missing. */
export async function isInstalled(peer: string, programs: readonly string[], advice: string): Promise<boolean> {
  const { code } = await run(['sh', '-ec', 'for each; do command -v "$each"; done', 'sh', ...programs]);
  if (code !== 0) console.log(`${peer} is skipped, since it is not installed: ${advice}`);
  return code === 0;
}

export const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
