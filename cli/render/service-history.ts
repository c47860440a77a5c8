/** Renders the revisions of a service (`service history`), and what a rollback changes. */
import { parseTime, type Millis } from '../../lib/clock.js';
import { maskedDifferences } from '../../model/access/passwords.js';
import { relapsesOf } from '../../model/health/relapses.js';
import { revisionDifferences } from '../../model/revision/changes.js';
import { earlierVersion } from '../../model/revision/service-history.js';
import { isSameVersion } from '../../model/revision/version.js';
import { isNewRun } from '../../model/service/mode.js';
import type { Network, ServiceRevision, ServiceSpec, Task } from '../../proto/types.js';
import { withNetworkNames } from '../../model/network/targets.js';
import { describeDifference, serviceDifferences, type Difference } from '../../model/words/differences.js';
import { ellipsis, familiarImage, humanDuration } from '../../lib/human.js';
import type { Column } from './list.js';

const CHANGES_WIDTH = 60;

interface HistoryView {
  history: readonly ServiceRevision[];
  networks: readonly Network[];
  tasks: readonly Task[];
  now: Millis;
  trunc: boolean;
  showPasswords?: boolean | undefined;
}

export function revisionColumns({
  history,
  networks,
  tasks,
  now,
  trunc,
  showPasswords,
}: HistoryView): Column<ServiceRevision>[] {
  const image = ({ spec }: ServiceRevision): string => spec.task_template.container_spec.image;
  // The image's value is omitted here, since it has its own column.
  const describe = (each: Difference): string => (each.key === 'image' ? each.key : describeDifference(each));
  const changes = (row: ServiceRevision, isMasked: boolean): string => {
    const all = revisionDifferences(row, history, networks) ?? [];
    return (isMasked ? maskedDifferences(all) : all).map(describe).join(', ');
  };
  const relapses = relapsesOf(history, tasks, now);
  return [
    { key: 'Revision', header: 'REVISION', value: ({ number }) => String(number) },
    { key: 'CreatedSince', header: 'CREATED', value: (row) => `${humanDuration(now - parseTime(row.created_at))} ago` },
    { key: 'CreatedAt', header: 'CREATED AT', value: ({ created_at }) => created_at, extra: true },
    { key: 'Author', header: 'AUTHOR', value: ({ author }) => author },
    { key: 'Cause', header: 'CAUSE', value: causeOf },
    {
      key: 'Outcome',
      header: 'OUTCOME',
      value: ({ outcome }) => OUTCOMES[outcome],
      cell: ({ number, outcome }) => (relapses.has(number) ? 'good, then crashed' : OUTCOMES[outcome]),
    },
    { key: 'Image', header: 'IMAGE', value: (row) => (trunc ? familiarImage(image(row)) : image(row)) },
    {
      key: 'Changes',
      header: 'CHANGES',
      value: (row) => changes(row, false),
      cell: (row) => (trunc ? ellipsis(changes(row, !showPasswords), CHANGES_WIDTH) : changes(row, !showPasswords)),
    },
  ];
}

const OUTCOMES: Record<ServiceRevision['outcome'], string> = { untried: 'untried', well: 'good', failed: 'failed' };
const CAUSES: Record<ServiceRevision['cause'], string> = {
  found: 'found',
  created: 'create',
  updated: 'update',
  auto_updated: 'auto-update',
  rolled_back: 'rollback',
};

function causeOf({ cause, restores, stack_revision: deploy }: ServiceRevision): string {
  return `${CAUSES[cause]}${restores > 0 ? ` to ${restores}` : ''}${deploy > 0 ? ` (stack revision ${deploy})` : ''}`;
}

const differences = (old: ServiceSpec, next: ServiceSpec, networks: readonly Network[]): Difference[] =>
  serviceDifferences(withNetworkNames(old, networks), withNetworkNames(next, networks));

interface Rollback {
  from: ServiceSpec;
  to: ServiceSpec;
  /** The history before the rollback. Empty if the cluster keeps none. */
  history: readonly ServiceRevision[];
  networks: readonly Network[];
}

/**
 * Describes what a rollback undoes. If the undone change, such as a scaling, created no new version of the tasks, also
 * says how to return to the previous version.
 */
export function rollbackLines({ from, to, history, networks }: Rollback): string[] {
  const { name } = from;
  const changes = maskedDifferences(differences(from, to, networks)).map((each) => `  ${describeDifference(each)}`);
  const lines = changes.length > 0 ? [`Rolling back ${name}:`, ...changes] : [];
  if (changes.length > 0 && isNewRun(to, from)) lines.push('The job runs again.');
  if (!isSameVersion(from, to)) return lines;
  const replicas = from.mode.replicated?.replicas;
  lines.push(
    replicas === to.mode.replicated?.replicas
      ? `The last change of ${name} made no new version, so the version stays. So does the login for the registry.`
      : `This only undoes a scaling. "swarm service scale ${name}=${replicas}" brings that back.`,
  );
  const number = earlierVersion(history)?.number;
  if (number === undefined) return lines;
  return [...lines, `To return to the version before, use "swarm service rollback --to ${number} ${name}".`];
}
