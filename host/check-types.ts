/** The types of the host checks (`swarm check`): what they can read, and what they report. */
import type { Clock } from '../lib/clock.js';
import type { DistributionPackaging } from './distributions.js';

export interface HostCheckFinding {
  /** What was checked, such as "engine". */
  subject: string;
  /** `bad`: a node cannot work here. `poor`: a part of the node does not work. `unknown`: it was not checked. */
  level: 'good' | 'limited' | 'unknown' | 'poor' | 'bad';
  /** What the check has found, as text for users. */
  found: string;
  /** A command that fixes the problem, if there is one. */
  fix?: string;
  /** Set for a disk whose problem is damage, not a lack of space. */
  isDamaged?: true;
}

/** The Node.js that runs this program, and swarmd. */
export interface NodejsInfo {
  version: string;
  path: string;
  /**
   * Whether Node.js is built to use the host's OpenSSL. The releases of nodejs.org and NodeSource contain their own.
   */
  hasSharedOpenssl: boolean;
}

/** What the checks can see of the host. */
export interface HostView {
  node: NodejsInfo;
  clock: Pick<Clock, 'now'>;
  /** Undefined for a distribution that we do not know. */
  packaging: DistributionPackaging | undefined;
  /** Runs a system program to completion. `code` is undefined if no program has that name. */
  run(program: string, args: readonly string[], input?: string): Promise<{ code: number | undefined; output: string }>;
  /** Sends a GET request to the engine's API. */
  fetchFromEngine(path: string): Promise<unknown>;
  /** Returns the text of a file, or undefined if it does not exist. */
  read(path: string): string | undefined;
  /** Free space on the file system that contains the folder, or will contain it. */
  freeBytes(folder: string): number;
  isReadOnly(folder: string): boolean;
}
