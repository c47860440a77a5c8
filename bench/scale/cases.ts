/** The sizes of cluster that are measured. */
import { REPLICAS } from './workload.js';

export interface Case {
  name: string;
  /** Without the managers. */
  nodes: number;
  services: number;
  /** Whether some services have volumes, and some are databases. */
  hasData: boolean;
  /** The part of a core that each manager may use after the nodes have joined. Undefined: no limit. */
  cores: number | undefined;
  /** False: it is a try, which may fail without failing the benchmark. */
  isRequired: boolean;
}

export const USUAL_CASES = ['10x10', '100x10', '100x50', '1000x10', '100x10-data', '100x10-slow', '5000x10'];
const REQUIRED_NODES_MAX = 1000;
const SLOW_CORES = 0.25;

/** `name`: NODESxTASKS, with the tasks on each node, and optionally `-slow` or `-data`. */
export function caseOf(name: string): Case {
  const [, nodes = 0, tasks = 0] = (/^(\d+)x(\d+)(?:-slow|-data)?$/.exec(name) ?? []).map(Number);
  if (nodes < 2 || tasks < 1)
    throw new Error(`"${name}" is no case: write NODESxTASKS with two nodes or more, such as 300x10 or 100x10-slow`);
  return {
    name,
    nodes,
    services: Math.ceil((nodes * tasks) / REPLICAS),
    hasData: name.endsWith('-data'),
    cores: name.endsWith('-slow') ? SLOW_CORES : undefined,
    isRequired: nodes <= REQUIRED_NODES_MAX,
  };
}
