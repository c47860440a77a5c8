/**
 * Warns about what a recovery of the managers (from a backup, or with --force-new-cluster) means for tasks with local
 * volumes. The recovered state may be out of date about which node has a volume's data, so new tasks wait until all
 * nodes have reported. Volumes with a driver are not affected. Pure.
 *
 * A volume's on-loss policy says what its tasks do if the node with its data is lost. With `empty`, they may start
 * without the data, and so do not wait for nodes that are down.
 */
import { formatShortList } from '../../lib/short-list.js';
import type { Volume } from '../../proto/types.js';
import { resolveOnLossPolicy } from '../volume/binding.js';
import type { VolumeRecords } from './volume-context.js';

export function listRecoveryWarnings({ cluster, volumes }: VolumeRecords): string[] {
  const withData = volumes.filter(({ has_data, has_driver }) => has_data && !has_driver);
  if (withData.length === 0) return [];
  const formatNames = (subset: readonly Volume[]): string =>
    formatShortList([...new Set(subset.map(({ name }) => name))].sort());
  const notWaiting = withData.filter((volume) => resolveOnLossPolicy(volume, cluster) === 'empty');
  return [
    `any node may have newer data of these volumes: ${formatNames(withData)}. So new tasks that use them wait until every ` +
      'node has reported its copies. "swarm status" names the nodes that have not. If one is gone for good, ' +
      '"swarm node rm --force NODE" ends the wait' +
      (notWaiting.length > 0
        ? `. With on-loss "empty", tasks do not wait for nodes that are down: ${formatNames(notWaiting)}`
        : ''),
  ];
}
