/** Describes the change that preceded a problem, for alerts. The text never claims that the change is the cause. */
import { parseTime } from '../../lib/clock.js';
import { formatSpan } from '../../lib/format.js';
import { someOf } from '../../lib/some-of.js';
import { parseBytes } from '../../lib/units.js';
import type { ServiceRevision } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { lastTaskChange } from '../revision/service-history.js';
import { hasFailed, titleOf } from '../revision/stack-history.js';
import { serviceDifferences, type Difference } from '../words/differences.js';
import type { Facts, Problem } from './problem.js';
import { lastRollback } from './releases.js';
import { RECENT } from './way-back.js';

const SHOWN_MAX = 3;

/**
 * The settings whose values may appear in alerts, with their display names. Other settings are only named, since their
 * values may contain a password.
 */
const NAMES: ReadonlyMap<string, string> = new Map([
  ['deploy.resources.limits.memory', 'memory limit'],
  ['deploy.resources.limits.cpus', 'CPU limit'],
  ['deploy.resources.reservations.memory', 'memory reservation'],
  ['deploy.resources.reservations.cpus', 'CPU reservation'],
  ['image', 'image'],
  ['deploy.placement.constraints', 'constraints'],
]);

/** Returns a sentence such as "2 minutes before, ana lowered its memory limit from 512M to 128M (revision 7 of …)". */
export function changeBefore({ subject, since }: Problem, facts: Facts): string | undefined {
  const { view } = facts;
  const told = (at: string, what: string): string => `${formatSpan(since - parseTime(at))} before, ${what}`;
  if (subject.kind === 'stack') {
    const deploy = view.stackRevisions.byStack(subject.id).findLast(hasFailed);
    return deploy && told(deploy.created_at, `${deploy.author || 'somebody'} began it (${titleOf(deploy)})`);
  }
  const service = subject.kind === 'service' ? view.services.get(subject.id) : undefined;
  if (!service) return undefined;
  const history = view.serviceRevisions.byService(service.id);
  // The rollback of a failed update starts the problem, but is not the change that preceded the problem.
  const rollback = lastRollback(service, facts);
  const isUndone = rollback?.failed && parseTime(rollback.at) >= since;
  const earlier = (isUndone ? history.slice(0, -1) : history).filter(
    ({ created_at }) => parseTime(created_at) <= since,
  );
  const revision = lastTaskChange(earlier);
  if (!revision || revision.cause === 'found') return undefined;
  const age = since - parseTime(revision.created_at);
  if (age > RECENT && revision.outcome === 'well') return undefined;
  const what = actionOf(revision, history[history.indexOf(revision) - 1]);
  return what && told(revision.created_at, `${authorOf(revision)} ${what} (${numberOf(revision, facts)})`);
}

function actionOf(revision: ServiceRevision, before: ServiceRevision | undefined): string | undefined {
  if (revision.cause === 'created') return 'created it';
  if (revision.cause === 'rolled_back') return 'rolled it back';
  if (!before) return undefined;
  const all = serviceDifferences(before.spec, revision.spec).filter(({ key }) => key !== 'deploy.replicas');
  const shown = [...NAMES].flatMap(([key, name]) =>
    all.filter((one) => one.key === key).map((one) => worded(name, one)),
  );
  const others = all.map(({ key }) => key).filter((key) => !NAMES.has(key));
  const actions = [
    ...shown.slice(0, SHOWN_MAX),
    ...(others.length > 0 ? [`changed ${someOf(others, SHOWN_MAX)}`] : []),
  ];
  return actions.join(', and ') || 'changed it';
}

function worded(name: string, { old, new: next }: Difference): string {
  if (next === null) return `removed its ${name}`;
  if (old === null) return `set its ${name} to ${next}`;
  const [from, to] = [old, next].map((text) => (name.startsWith('memory') ? parseBytes(text) : Number(text)) ?? NaN);
  const rise = (to ?? NaN) - (from ?? NaN);
  return `${rise < 0 ? 'lowered' : rise > 0 ? 'raised' : 'changed'} its ${name} from ${old} to ${next}`;
}

function authorOf({ author, cause }: ServiceRevision): string {
  if (author !== '') return author;
  return cause === 'auto_updated' ? 'an automatic update' : cause === 'rolled_back' ? 'the managers' : 'somebody';
}

function numberOf({ number, stack_revision: deploy, spec }: ServiceRevision, { view }: Facts): string {
  const stack = spec.labels[STACK_LABEL];
  if (deploy === 0 || stack === undefined) return `revision ${number}`;
  const name = view.stackRevisions.byStack(stack).find((one) => one.number === deploy)?.name ?? '';
  return `${titleOf({ number: deploy, name })} of stack ${stack}`;
}
