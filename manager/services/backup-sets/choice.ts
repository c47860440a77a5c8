/**
 * Chooses the backup set that a restore request refers to. A target can have sets of one stack from several clusters,
 * for example after a move to a new cluster, or after a drill (a trial restore in another cluster). A set is suspect if
 * its data had shrunk or was replaced. Pure.
 */
import { parseTime } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { bytesSize } from '../../../lib/human.js';
import { toSecond } from '../../../model/volume/spans.js';
import type { RestoreStackRequest } from '../../../proto/gen/swarm/v1/RestoreStackRequest.js';
import type { BackupSet } from '../../../proto/types.js';
import { continues, forksOf, lastOfEachCluster, originText } from './lineage.js';

type SetQuery = Pick<RestoreStackRequest, 'stack' | 'target' | 'cluster_id' | 'set' | 'at'>;

/** `sets` are the stack's sets, oldest first. Throws BACKUP_NONE, SET_AMBIGUOUS, AMBIGUOUS. */
export function chooseSet(
  sets: readonly BackupSet[],
  query: SetQuery,
  ownCluster: string,
): { set: BackupSet; warnings: string[] } {
  const { stack, at } = query;
  const matching = sets
    .filter(
      ({ id, cluster_id }) =>
        id.startsWith(query.set.toLowerCase()) && cluster_id.startsWith(query.cluster_id.toLowerCase()),
    )
    // Lists show times in whole seconds, and a time that was copied from a list must match its set.
    .filter(({ time }) => at === '' || parseTime(toSecond(time)) <= parseTime(at));
  if (query.set !== '' && matching.length > 1)
    throw swarmError('AMBIGUOUS', { kind: 'backup set', ref: query.set, count: matching.length });
  const good = query.set === '' ? matching.filter(({ suspect }) => !suspect) : matching;
  const isNamed = query.set + query.cluster_id !== '';
  const [set, ...others] = isNamed ? lastOfEachCluster(good) : contenders(good, sets, ownCluster);
  if (!set) throw none(query, sets.length > 0);
  if (others.length > 0) {
    const choices = [set, ...others].map((each) => choiceText(each, ownCluster)).join(' or ');
    throw swarmError('SET_AMBIGUOUS', { stack, choices });
  }
  const last = matching.findLast(({ cluster_id }) => cluster_id === set.cluster_id) ?? set;
  const doubt = `the backup set ${last.id} from ${toSecond(last.time)} is suspect, since data had shrunk or was replaced`;
  const doubts = last.suspect ? [last === set ? doubt : `${doubt}. To take it instead, use --set ${last.id}`] : [];
  return { set, warnings: [...doubts, ...originWarnings(set, sets, ownCluster)] };
}

/**
 * Returns the latest set of each cluster that the user may mean. The newest set is not a safe default: it may come from
 * a drill, or from a stack that somebody has just deployed empty. A cluster supersedes another only if it was restored
 * from that cluster's very last set. `allSets` includes suspect sets and sets after the requested time, since they also
 * prove a fork.
 */
function contenders(good: readonly BackupSet[], all: readonly BackupSet[], ownCluster: string): BackupSet[] {
  const latest = lastOfEachCluster(good);
  const replaced = lastOfEachCluster(all)
    .filter((last) => last.cluster_id !== ownCluster && latest.some((other) => continues(other, last)))
    .map(({ cluster_id }) => cluster_id);
  const heads = latest.filter(({ cluster_id }) => !replaced.includes(cluster_id));
  const forks = heads.flatMap((set) => forksOf(set, all)).filter(({ cluster_id }) => !replaced.includes(cluster_id));
  return lastOfEachCluster([...forks, ...heads]);
}

function choiceText(set: BackupSet, ownCluster: string): string {
  const facts = [
    ...(set.cluster_id === ownCluster ? ['this one'] : []),
    `${bytesSize(set.bytes)} from ${toSecond(set.time)}`,
    ...set.ancestors.slice(-1).map((parent) => originText(set, parent)),
  ];
  return `--cluster ${set.cluster_id} (${facts.join(', ')})`;
}

/**
 * Warns if the set may come from a drill. A user may pick such a set from a list. And if production made no set after
 * the drill, the drill looks like a move to a new cluster.
 */
function originWarnings(set: BackupSet, sets: readonly BackupSet[], ownCluster: string): string[] {
  const origin = (ancestor: string): string => `this set comes from a stack that was ${originText(set, ancestor)}`;
  const forks = forksOf(set, sets).map(
    ({ cluster_id, id, time }) =>
      `${origin(cluster_id)}, and may lack the data of that cluster's set ${id} from ${toSecond(time)}`,
  );
  if (forks.length > 0 || set.cluster_id === ownCluster) return forks;
  return set.ancestors
    .slice(-1)
    .filter((parent) => sets.some(({ cluster_id }) => cluster_id === parent))
    .map((parent) => `${origin(parent)}. If that was only a drill, use --cluster ${parent}`);
}

function none({ stack, target, cluster_id, set, at }: SetQuery, hasOthers: boolean): Error {
  const what = [
    set === '' ? `${hasOthers ? 'good ' : ''}backup set` : `backup set ${set}`,
    `of the stack ${stack}`,
    cluster_id && `from the cluster ${cluster_id}`,
    at && `from before ${toSecond(at)}`,
  ];
  const suggestion = '. "swarm stack backups" shows what it has';
  return swarmError('BACKUP_NONE', { target, what: what.filter(Boolean).join(' ') }, { suggestion });
}
