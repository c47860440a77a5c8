/** Renders the revisions of a service (`service history`), and what a rollback changes. */
import { parseTime, type Millis } from '../../lib/clock.js';
import { maskDifferences } from '../../model/access/passwords.js';
import { findRelapsedRevisions } from '../../model/health/relapses.js';
import { diffServiceRevision } from '../../model/revision/changes.js';
import { findPreviousVersion } from '../../model/revision/service-history.js';
import { isSameVersion } from '../../model/revision/version.js';
import { isNewRun } from '../../model/service/mode.js';
import type { Network, ServiceRevision, ServiceSpec, Task } from '../../proto/types.js';
import { withNetworkNames } from '../../model/network/targets.js';
import { describeDifference, diffServiceSpecs, type SettingDifference } from '../../model/words/differences.js';
import { truncateToWidth, formatFamiliarImage, formatHumanDuration } from '../../lib/human.js';
import type { ListColumn } from './list.js';

const CHANGES_WIDTH = 60;

interface HistoryView {
  history: readonly ServiceRevision[];
  networks: readonly Network[];
  tasks: readonly Task[];
  now: Millis;
  trunc: boolean;
  showPasswords?: boolean | undefined;
}

export function buildRevisionColumns({
  history,
  networks,
  tasks,
  now,
  trunc,
  showPasswords,
}: HistoryView): ListColumn<ServiceRevision>[] {
  const getImage = ({ spec }: ServiceRevision): string => spec.task_template.container_spec.image;
  // The image's value is omitted here, since it has its own column.
  const describeChange = (difference: SettingDifference): string =>
    difference.key === 'image' ? difference.key : describeDifference(difference);
  const formatChanges = (row: ServiceRevision, hidesPasswords: boolean): string => {
    const differences = diffServiceRevision(row, history, networks) ?? [];
    return (hidesPasswords ? maskDifferences(differences) : differences).map(describeChange).join(', ');
  };
  /** The numbers of the revisions that ran well at first, and whose tasks crashed later. */
  const crashedRevisions = findRelapsedRevisions(history, tasks, now);
  return [
    { key: 'Revision', header: 'REVISION', value: ({ number }) => String(number) },
    {
      key: 'CreatedSince',
      header: 'CREATED',
      value: (row) => `${formatHumanDuration(now - parseTime(row.created_at))} ago`,
    },
    { key: 'CreatedAt', header: 'CREATED AT', value: ({ created_at }) => created_at, extra: true },
    { key: 'Author', header: 'AUTHOR', value: ({ author }) => author },
    { key: 'Cause', header: 'CAUSE', value: formatCause },
    {
      key: 'Outcome',
      header: 'OUTCOME',
      value: ({ outcome }) => OUTCOMES[outcome],
      cell: ({ number, outcome }) => (crashedRevisions.has(number) ? 'good, then crashed' : OUTCOMES[outcome]),
    },
    { key: 'Image', header: 'IMAGE', value: (row) => (trunc ? formatFamiliarImage(getImage(row)) : getImage(row)) },
    {
      key: 'Changes',
      header: 'CHANGES',
      value: (row) => formatChanges(row, false),
      cell: (row) =>
        trunc ? truncateToWidth(formatChanges(row, !showPasswords), CHANGES_WIDTH) : formatChanges(row, !showPasswords),
    },
  ];
}

/**
 * The labels of a revision's outcomes. 'untried': the revision has not run yet, or its update is not over. 'well': it
 * has run successfully.
 */
const OUTCOMES: Record<ServiceRevision['outcome'], string> = { untried: 'untried', well: 'good', failed: 'failed' };
/** What has created a revision. 'found': the service already had this specification when its history began. */
const CAUSES: Record<ServiceRevision['cause'], string> = {
  found: 'found',
  created: 'create',
  updated: 'update',
  auto_updated: 'auto-update',
  rolled_back: 'rollback',
};

/**
 * `restores` is the number of the revision that a rollback has returned to, and `stack_revision` is the number of the
 * stack deploy that has made the change. Both are 0 if there is none.
 */
function formatCause({ cause, restores, stack_revision: stackRevision }: ServiceRevision): string {
  return `${CAUSES[cause]}${restores > 0 ? ` to ${restores}` : ''}${stackRevision > 0 ? ` (stack revision ${stackRevision})` : ''}`;
}

const diffSpecs = (old: ServiceSpec, next: ServiceSpec, networks: readonly Network[]): SettingDifference[] =>
  diffServiceSpecs(withNetworkNames(old, networks), withNetworkNames(next, networks));

interface ServiceRollback {
  from: ServiceSpec;
  to: ServiceSpec;
  /** The history before the rollback. Empty if the cluster keeps none. */
  history: readonly ServiceRevision[];
  networks: readonly Network[];
}

/**
 * Describes what a rollback undoes. Every change of a service makes a revision, but some changes, such as scaling,
 * leave its tasks on the same version. If the undone change is one of those, the user may have expected more, so the
 * text also says how to return to the previous version.
 */
export function describeRollback({ from, to, history, networks }: ServiceRollback): string[] {
  const { name } = from;
  const changes = maskDifferences(diffSpecs(from, to, networks)).map(
    (difference) => `  ${describeDifference(difference)}`,
  );
  const lines = changes.length > 0 ? [`Rolling back ${name}:`, ...changes] : [];
  if (changes.length > 0 && isNewRun(to, from)) lines.push('The job runs again.');
  if (!isSameVersion(from, to)) return lines;
  const replicas = from.mode.replicated?.replicas;
  lines.push(
    replicas === to.mode.replicated?.replicas
      ? `The last change of ${name} made no new version, so the version stays. So does the login for the registry.`
      : `This only undoes a scaling. "swarm service scale ${name}=${replicas}" brings that back.`,
  );
  const number = findPreviousVersion(history)?.number;
  if (number === undefined) return lines;
  return [...lines, `To return to the version before, use "swarm service rollback --to ${number} ${name}".`];
}
