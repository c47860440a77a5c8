/** Names the data that stays on a host that leaves its swarm. Pure. */
import { shellQuote } from '../../lib/shell-quote.js';

/** What a host can tell without the managers' records. */
export interface HostData {
  /** Names of local volumes with data of services. */
  volumes: readonly string[];
  /** Paths to which tasks write that can run on other nodes. */
  folders: readonly string[];
}

/** `isLast`: it is the only manager, so the swarm ends. */
export function leaveWarnings({ volumes, folders }: HostData, { isLast }: { isLast: boolean }): string[] {
  const [only, more] = volumes;
  const use = `swarm volume use ${only !== undefined && more === undefined ? shellQuote(only) : 'VOLUME'} NODE`;
  const outlook = isLast
    ? 'Services of a new swarm find them under the same names'
    : 'Tasks that need this data wait for it, unless their on-loss setting says otherwise. ' +
      `If this host joins again, the swarm finds the data: go on with "${use}" on a manager`;
  return [
    ...(only === undefined
      ? []
      : [`these volumes with data of services stay on this host: ${volumes.join(', ')}. ${outlook}`]),
    ...(folders.length === 0 || isLast
      ? []
      : [
          `the data in ${folders.join(', ')} stays on this host. Tasks that start on other nodes lack it, unless the nodes share it or you copy it`,
        ]),
  ];
}
