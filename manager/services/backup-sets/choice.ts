/** Which set a restore means. Pure. */
import { parseTime } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { bytesSize } from '../../../lib/human.js';
import { toSecond } from '../../../model/volume/spans.js';
import type { RestoreStackRequest } from '../../../proto/gen/swarm/v1/RestoreStackRequest.js';
import type { BackupSet } from '../../../proto/types.js';

type Wish = Pick<RestoreStackRequest, 'stack' | 'target' | 'cluster_id' | 'set' | 'at'>;

/** `sets`: those of the stack, oldest first. Throws BACKUP_NONE, SET_AMBIGUOUS, AMBIGUOUS. */
export function chooseSet(
  sets: readonly BackupSet[],
  wish: Wish,
  ownCluster: string,
): { set: BackupSet; warnings: string[] } {
  const { stack, at } = wish;
  const matching = sets
    .filter(
      ({ id, cluster_id }) =>
        id.startsWith(wish.set.toLowerCase()) && cluster_id.startsWith(wish.cluster_id.toLowerCase()),
    )
    // Lists show whole seconds, and such a time must find its set.
    .filter(({ time }) => at === '' || parseTime(toSecond(time)) <= parseTime(at));
  if (wish.set !== '' && matching.length > 1)
    throw swarmError('AMBIGUOUS', { kind: 'backup set', ref: wish.set, count: matching.length });
  const [set, ...others] = contenders(
    wish.set === '' ? matching.filter(({ suspect }) => !suspect) : matching,
    ownCluster,
  );
  if (!set) throw none(wish, sets.length > 0);
  if (others.length > 0) {
    const choice = ({ cluster_id: id, time, bytes }: BackupSet): string =>
      `--cluster ${id} (${id === ownCluster ? 'this one, ' : ''}${bytesSize(bytes)} from ${toSecond(time)})`;
    throw swarmError('SET_AMBIGUOUS', { stack, choices: [set, ...others].map(choice).join(' or ') });
  }
  const last = matching.findLast(({ cluster_id }) => cluster_id === set.cluster_id) ?? set;
  const doubt = `the backup set ${last.id} from ${toSecond(last.time)} is suspect, since data had shrunk or was replaced`;
  return {
    set,
    warnings: last.suspect ? [last === set ? doubt : `${doubt}. To take it instead, use --set ${last.id}`] : [],
  };
}

/**
 * Returns the last set of each cluster that a user may mean. The newest is no safe default: it may be of a stack that
 * somebody has just deployed empty. Only a cluster that has continued from another one's set takes its place.
 */
function contenders(sets: readonly BackupSet[], ownCluster: string): BackupSet[] {
  const latest = [...new Map(sets.map((set) => [set.cluster_id, set])).values()];
  const isContinued = ({ cluster_id, time }: BackupSet): boolean =>
    cluster_id !== ownCluster && latest.some((other) => other.ancestors.includes(cluster_id) && other.time > time);
  return latest.filter((set) => !isContinued(set));
}

function none({ stack, target, cluster_id, set, at }: Wish, hasOthers: boolean): Error {
  const what = [
    set === '' ? `${hasOthers ? 'good ' : ''}backup set` : `backup set ${set}`,
    `of the stack ${stack}`,
    cluster_id && `from the cluster ${cluster_id}`,
    at && `from before ${toSecond(at)}`,
  ];
  const suggestion = '. "swarm stack backups" shows what it has';
  return swarmError('BACKUP_NONE', { target, what: what.filter(Boolean).join(' ') }, { suggestion });
}
