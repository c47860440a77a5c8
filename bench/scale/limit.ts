/** `--limit`: the managers' hosts are short of processor time during one step. The simulated nodes are not. */
import { MANAGERS } from '../../e2e/fleet/managers.js';
import { limitProcessor } from '../../e2e/lab/cgroups.js';
import type { Millis } from '../../lib/clock.js';
import type { Cluster } from './cluster.js';

export interface ProcessorLimit {
  /** The part of a core that each manager's host may use. */
  cores: number;
  /** The time after which it is lifted, even if the cluster has not recovered. */
  duration: Millis;
}

/** Limits the managers' hosts. Undefined returns them to the limit of the case, if that has one. */
export function limitManagers({ lab, managers, size }: Cluster, cores: number | undefined): void {
  for (const host of MANAGERS) limitProcessor(lab.name, host, cores ?? size.cores);
  managers.isStarved = cores !== undefined;
}
