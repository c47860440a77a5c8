/** Groups the problems that share a cause. An incident is the stored record of a group that has raised an alert. */
import { parseTime } from '../../lib/clock.js';
import type { Incident } from '../../proto/types.js';
import { isBlockedFailover, TASK_TOPICS, type TracedProblem } from './causes.js';
import { getLastChangeKey, isRolloutOutcome } from './change-keys.js';
import { toSubjectKey, type HealthContext, type HealthProblem } from './problem.js';

/** All problems that share one cause. */
export interface ProblemGroup {
  /** Undefined if no incident has been opened for the group yet. */
  incident: Incident | undefined;
  /** Root causes come first. */
  problems: readonly TracedProblem[];
}

/**
 * Groups problems by cause. A problem stays with its incident, even when its cause is gone or no longer evident. Every
 * open incident gets a group, even if it currently has no problems.
 */
export function groupProblemsByCause(traced: readonly TracedProblem[], context: HealthContext): ProblemGroup[] {
  const incidents = [...context.view.incidents.values()];
  const byProblem = new Map(incidents.flatMap((incident) => incident.problems.map((key) => [key, incident] as const)));
  const byCause = Map.groupBy(
    incidents.flatMap((incident) => incident.causes.map((cause) => ({ cause, incident }))),
    ({ cause }) => cause,
  );
  // A service's problems that have no other cause belong together, even if the preceding deploy is long past.
  const byService = new Map<string, Incident>();
  for (const { subject, key, cause } of traced) {
    const incident = byProblem.get(key);
    if (incident && subject.kind === 'service' && cause === getLastChangeKey(subject, context))
      byService.set(cause, incident);
  }
  const groups = Map.groupBy(traced, (problem) => {
    const root = problem.causeChain.at(-1) ?? problem;
    const causeIncidents = (byCause.get(problem.cause) ?? []).map(({ incident }) => incident);
    // Each database that cannot fail over has its own remedy, which an earlier incident of several databases would
    // hide.
    if (isBlockedFailover(root)) return causeIncidents.at(-1) ?? problem.cause;
    const known = [problem, ...problem.causeChain].find((each) => {
      const incident = byProblem.get(each.key);
      return incident && (each === root || !hasReturnedWithNewCause(each, root, incident, context));
    });
    if (known) return byProblem.get(known.key) ?? problem.cause;
    if (isRolloutOutcome(root)) return causeIncidents.at(-1) ?? problem.cause;
    const related = [...causeIncidents, byService.get(problem.cause) ?? []].flat();
    return related.find((incident) => belongsToIncident(incident, root, context)) ?? problem.cause;
  });
  return [
    ...incidents.map((incident) => ({ incident, problems: groups.get(incident) ?? [] })),
    ...[...groups].flatMap(([key, problems]) => (typeof key === 'string' ? [{ incident: undefined, problems }] : [])),
  ];
}

/**
 * Whether a problem of the incident had ended, and is back because of a later problem, such as the loss of a node. The
 * incident only waits for its calm time then.
 */
const hasReturnedWithNewCause = (
  problem: HealthProblem,
  root: HealthProblem,
  { problems, created_at }: Incident,
  { times }: HealthContext,
): boolean => !problems.includes(root.key) && Math.min(problem.since, root.since) > parseTime(created_at) + times.delay;

/**
 * A problem that begins after an incident was reported, and that the incident does not explain, is a new failure. It
 * needs its own alert.
 */
function belongsToIncident(
  { problems, created_at }: Incident,
  { subject, rule, since }: HealthProblem,
  { times }: HealthContext,
): boolean {
  if (since <= parseTime(created_at) + times.delay) return true;
  return (
    TASK_TOPICS.includes(rule.topic) && TASK_TOPICS.some((topic) => problems.includes(toSubjectKey(subject, topic)))
  );
}
