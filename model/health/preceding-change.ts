/**
 * Describes the change that preceded a problem, for alerts. The text never claims that the change is the cause. Changes
 * are read from the revisions of a service or stack. A revision with the cause "found" only records the state in which
 * the history began. The outcome "well" means that the version has run successfully.
 */
import { parseTime } from '../../lib/clock.js';
import { formatSpan } from '../../lib/format.js';
import { formatShortList } from '../../lib/short-list.js';
import { parseBytes } from '../../lib/units.js';
import type { ServiceRevision } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { findLastTaskChange } from '../revision/service-history.js';
import { hasRevisionFailed, formatRevisionTitle } from '../revision/stack-history.js';
import { diffServiceSpecs, type SettingDifference } from '../words/differences.js';
import type { HealthContext, HealthProblem } from './problem.js';
import { findLastRollback } from './releases.js';
import { RECENT_CHANGE_MS } from './rollback-advice.js';

const LISTED_CHANGES_MAX = 3;

/**
 * The settings whose values may appear in alerts, with their display names. Other settings are only named, since their
 * values may contain a password.
 */
const DISCLOSED_SETTINGS: ReadonlyMap<string, string> = new Map([
  ['deploy.resources.limits.memory', 'memory limit'],
  ['deploy.resources.limits.cpus', 'CPU limit'],
  ['deploy.resources.reservations.memory', 'memory reservation'],
  ['deploy.resources.reservations.cpus', 'CPU reservation'],
  ['image', 'image'],
  ['deploy.placement.constraints', 'constraints'],
]);

/**
 * Returns a sentence such as "2 minutes before, ana lowered its memory limit from 512M to 128M (revision 7 of …)".
 * `subject` is the object that has the problem, and `since` is when the problem began.
 */
export function describePrecedingChange({ subject, since }: HealthProblem, context: HealthContext): string | undefined {
  const { view } = context;
  const formatSentence = (at: string, action: string): string =>
    `${formatSpan(since - parseTime(at))} before, ${action}`;
  if (subject.kind === 'stack') {
    const deploy = view.stackRevisions.byStack(subject.id).findLast(hasRevisionFailed);
    return (
      deploy &&
      formatSentence(deploy.created_at, `${deploy.author || 'somebody'} began it (${formatRevisionTitle(deploy)})`)
    );
  }
  const service = subject.kind === 'service' ? view.services.get(subject.id) : undefined;
  if (!service) return undefined;
  const history = view.serviceRevisions.byService(service.id);
  // If the problem is that an update has failed and was rolled back, skip the rollback's own revision: the change to
  // report is the update before it.
  const rollback = findLastRollback(service, context);
  const isUndone = rollback?.failed && parseTime(rollback.at) >= since;
  const earlier = (isUndone ? history.slice(0, -1) : history).filter(
    ({ created_at }) => parseTime(created_at) <= since,
  );
  const revision = findLastTaskChange(earlier);
  if (!revision || revision.cause === 'found') return undefined;
  const age = since - parseTime(revision.created_at);
  if (age > RECENT_CHANGE_MS && revision.outcome === 'well') return undefined;
  const action = describeRevisionAction(revision, history[history.indexOf(revision) - 1]);
  return (
    action &&
    formatSentence(
      revision.created_at,
      `${describeAuthor(revision)} ${action} (${formatRevisionName(revision, context)})`,
    )
  );
}

function describeRevisionAction(revision: ServiceRevision, previous: ServiceRevision | undefined): string | undefined {
  if (revision.cause === 'created') return 'created it';
  if (revision.cause === 'rolled_back') return 'rolled it back';
  if (!previous) return undefined;
  const differences = diffServiceSpecs(previous.spec, revision.spec).filter(({ key }) => key !== 'deploy.replicas');
  const shown = [...DISCLOSED_SETTINGS].flatMap(([key, name]) =>
    differences
      .filter((difference) => difference.key === key)
      .map((difference) => describeDifference(name, difference)),
  );
  const others = differences.map(({ key }) => key).filter((key) => !DISCLOSED_SETTINGS.has(key));
  const actions = [
    ...shown.slice(0, LISTED_CHANGES_MAX),
    ...(others.length > 0 ? [`changed ${formatShortList(others, LISTED_CHANGES_MAX)}`] : []),
  ];
  return actions.join(', and ') || 'changed it';
}

function describeDifference(name: string, { old, new: next }: SettingDifference): string {
  if (next === null) return `removed its ${name}`;
  if (old === null) return `set its ${name} to ${next}`;
  const [from, to] = [old, next].map((text) => (name.startsWith('memory') ? parseBytes(text) : Number(text)) ?? NaN);
  const delta = (to ?? NaN) - (from ?? NaN);
  return `${delta < 0 ? 'lowered' : delta > 0 ? 'raised' : 'changed'} its ${name} from ${old} to ${next}`;
}

function describeAuthor({ author, cause }: ServiceRevision): string {
  if (author !== '') return author;
  return cause === 'auto_updated' ? 'an automatic update' : cause === 'rolled_back' ? 'the managers' : 'somebody';
}

function formatRevisionName(
  { number, stack_revision: stackRevisionNumber, spec }: ServiceRevision,
  { view }: HealthContext,
): string {
  const stack = spec.labels[STACK_LABEL];
  if (stackRevisionNumber === 0 || stack === undefined) return `revision ${number}`;
  const name =
    view.stackRevisions.byStack(stack).find((revision) => revision.number === stackRevisionNumber)?.name ?? '';
  return `${formatRevisionTitle({ number: stackRevisionNumber, name })} of stack ${stack}`;
}
