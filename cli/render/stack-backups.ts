/**
 * Renders the list of `swarm stack backups`, and the plan of `swarm stack restore`. It records the stack's `revision`
 * (the number of its deploy, or 0) and `release` (that deploy's name). A backup set is `suspect` if one of its volumes
 * was empty or much smaller than before. A restore uses such a backup set only if the user names it. `target` is the
 * storage that holds the backup set.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { formatDockerBytes, formatHumanDuration } from '../../lib/human.js';
import { listMissingNames, isPartialSet } from '../../model/stack/partial-set.js';
import { describePin } from '../../model/stack/pinned-sets.js';
import { isBuiltIn } from '../../model/volume/built-in.js';
import { truncateToSecond } from '../../model/volume/spans.js';
import type { RestoreStackResponse } from '../../proto/gen/swarm/v1/RestoreStackResponse.js';
import type { BackupSet } from '../../proto/types.js';
import { renderList, type ListColumn } from './list.js';
import { joinLines } from './escape.js';

function describeSetState(set: BackupSet): string {
  if (set.is_unreachable) return 'unreachable';
  if (set.suspect) return 'suspect';
  return isPartialSet(set) ? 'partial' : 'good';
}

export function renderBackupSets(
  backupSets: readonly BackupSet[],
  { format, ownCluster }: { format: string; ownCluster: string },
  now: Millis,
): string {
  const hasBothTargets = new Set(backupSets.map(isBuiltIn)).size > 1;
  const columns: ListColumn<BackupSet>[] = [
    { key: 'Stack', header: 'STACK', value: ({ stack }) => stack },
    { key: 'ID', header: 'SET', value: ({ id }) => id },
    { key: 'Time', header: 'TIME', value: ({ time }) => time, cell: ({ time }) => truncateToSecond(time) },
    { key: 'Age', header: 'AGE', value: ({ time }) => formatHumanDuration(now - parseTime(time)) },
    { key: 'Size', header: 'SIZE', value: ({ bytes }) => formatDockerBytes(bytes) },
    { key: 'Revision', header: 'REVISION', value: ({ revision }) => String(revision || '') },
    { key: 'State', header: 'STATE', value: describeSetState },
    {
      key: 'Missing',
      header: 'MISSING',
      value: (set) => listMissingNames(set).join(','),
      extra: !backupSets.some(isPartialSet),
    },
    {
      key: 'Pinned',
      header: 'PINNED',
      value: ({ pin }) => (pin ? describePin(pin) : ''),
      extra: !backupSets.some(({ pin }) => pin),
    },
    {
      key: 'Cluster',
      header: 'CLUSTER',
      value: ({ cluster_id }) => cluster_id,
      cell: ({ cluster_id: id }) => (id === ownCluster ? `${id} (this one)` : id),
    },
    { key: 'Release', header: 'RELEASE', value: ({ release }) => release, extra: true },
    { key: 'Target', header: 'TARGET', value: ({ target }) => target, extra: !hasBothTargets },
    { key: 'Snapshot', header: 'SNAPSHOT', value: ({ snapshot }) => snapshot, extra: true },
  ];
  return renderList(backupSets, columns, { format, quiet: false });
}

/**
 * The sign before each step of a restore's plan. `load` is the action for an image that is loaded from the backup set.
 */
const ACTION_SIGNS: Partial<Record<string, string>> = { create: '+', load: '+', replace: '~', remove: '-', keep: '=' };

export function renderRestorePlan(
  { stack, steps }: RestoreStackResponse,
  backupSet: BackupSet,
  now: Millis,
  { isDataOnly = false } = {},
): string {
  const relation = isDataOnly ? 'with the data of' : 'as a copy of';
  const subject = stack === backupSet.stack ? `Stack ${stack}` : `Stack ${stack}, ${relation} ${backupSet.stack}`;
  const revision =
    backupSet.revision > 0 ? `, revision ${backupSet.revision}${backupSet.release && ` (${backupSet.release})`}` : '';
  return joinLines([
    `${subject}: backup set ${backupSet.id} of ${truncateToSecond(backupSet.time)} (${formatHumanDuration(now - parseTime(backupSet.time)).toLowerCase()} ago)`,
    `From the cluster ${backupSet.cluster_id}${revision}`,
    ...steps.map(
      ({ action, kind, name, detail }) => `${ACTION_SIGNS[action] ?? '?'} ${kind} ${name}${detail && ` (${detail})`}`,
    ),
  ]);
}
