/** Warns about what a recovery of the managers means for tasks with local volumes. Pure. */
import { someOf } from '../../lib/some-of.js';
import type { Volume } from '../../proto/types.js';
import { onLossOf } from '../volume/binding.js';
import type { VolumeRecords } from './volume-facts.js';

export function recoveryWarnings({ cluster, volumes }: VolumeRecords): string[] {
  const filled = volumes.filter(({ has_data, has_driver }) => has_data && !has_driver);
  if (filled.length === 0) return [];
  const names = (some: readonly Volume[]): string => someOf([...new Set(some.map(({ name }) => name))].sort());
  const hasty = filled.filter((volume) => onLossOf(volume, cluster) === 'empty');
  return [
    `any node may have newer data of these volumes: ${names(filled)}. So new tasks that use them wait until every ` +
      'node has reported its copies. "swarm status" names the nodes that have not. If one is gone for good, ' +
      '"swarm node rm --force NODE" ends the wait' +
      (hasty.length > 0 ? `. With on-loss "empty", tasks do not wait for nodes that are down: ${names(hasty)}` : ''),
  ];
}
