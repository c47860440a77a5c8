/**
 * Warns if a lost cluster has archived PostgreSQL WAL after the backup set that is being restored. That WAL may hold a
 * whole day of commits.
 */
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { archiveOf } from '../../../model/volume/archive.js';
import { later, toSecond } from '../../../model/volume/spans.js';
import { repositoryOf } from '../../data/backups/choice.js';
import { clusterIdOf, type Caller } from '../../data/backups/repository.js';
import type { StoreView } from '../../store/kinds.js';
import type { VolumePlacement } from './plan-volumes.js';

/**
 * Sets of this cluster get no warning, since going back in time is then the purpose of the restore. Throws the errors
 * of the target.
 */
export async function laterWalWarnings(
  view: StoreView,
  { callNode, nodeId, signal }: Caller,
  volumes: readonly VolumePlacement[],
): Promise<string[]> {
  const databases = volumes.filter(
    ({ source: { backup } }) => backup.at !== '' && backup.cluster_id !== clusterIdOf(view),
  );
  const warnings = await mapConcurrently(databases, limits.backup_lists_max, async ({ source: { backup }, record }) => {
    const repository = archiveOf(repositoryOf(view, record, backup));
    const { parts } = await callNode(nodeId, 'archive-list', { repository }, { signal });
    const end = parts.map(({ until }) => until).reduce(later, backup.at);
    if (end === backup.at) return [];
    const from = backup.volume_id === record.id ? [] : ['--from', backup.volume_id];
    const words = ['--target', backup.target, '--cluster', backup.cluster_id, ...from, record.id];
    return (
      `${record.name} goes back to the set's moment, but the target has its WAL up to ${toSecond(end)}. ` +
      `For the later commits, follow with "swarm volume restore ${words.map(shellQuote).join(' ')}". ` +
      'Do so before visitors return, since it replaces what was written meanwhile. Those rows may lack their files'
    );
  });
  return warnings.flat();
}
