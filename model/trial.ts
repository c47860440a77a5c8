/**
 * Before a migration from Docker Swarm, `swarm migrate save` does a trial run against a simulation of the new swarm.
 * This is the input that it sends, as one line of JSON, to the simulating program (node/trial.ts). The program responds
 * with one line, the path of its control socket, and serves until its input is closed.
 */
import type { NodeDescriptionInput } from '../proto/gen/swarm/v1/NodeDescription.js';
import type { Cluster } from '../proto/types.js';

export interface TrialSetup {
  /** The options of `swarm init`. */
  addressing: Pick<Cluster, 'default_addr_pool' | 'subnet_size' | 'data_path_port'>;
  hosts: TrialHost[];
}

export interface TrialHost {
  hostname: string;
  /** The host's IP address, or "". */
  addr: string;
  isManager: boolean;
  availability: 'active' | 'pause' | 'drain';
  /** What Docker reports of the host, and the scheduler reads. */
  description?: Pick<NodeDescriptionInput, 'platform' | 'resources' | 'engine'>;
}
