/**
 * Decides which incidents open, change and resolve, and which alert channels (receivers such as webhooks) are notified.
 * Pure.
 *
 * An incident groups the lasting problems that have one cause. When it opens, the channels get a "firing" message. When
 * its problems have been absent for a quiet period (`times.resolveAfter`), it resolves, and they get a "resolved"
 * message, the all-clear. These messages are stored as notices until they are sent.
 */
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { limits } from '../../../lib/limits.js';
import type { TracedProblem } from '../../../model/health/causes.js';
import type { ProblemGroup } from '../../../model/health/groups.js';
import { parseAlertSettings } from '../../../model/health/labels.js';
import {
  listActiveSilences,
  isSilenced,
  areAlertsDisabled,
  listProblemServices,
} from '../../../model/health/muting.js';
import type { HealthContext, HealthProblem } from '../../../model/health/problem.js';
import {
  findResolutionNote,
  formatAllClear,
  findSummaryStart,
  findProblemsEnd,
  buildSubjectLabels,
  summarizeProblems,
  formatAlertText,
  type ProblemSummary,
} from '../../../model/health/summary.js';
import { makeIncident, makeNotice } from '../../../proto/alert-objects.js';
import type { Incident, Notice } from '../../../proto/types.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { acceptsAlerts } from '../channels/queue.js';
import type { ProblemTracker } from './problem-tracker.js';

export interface IncidentContext extends HealthContext {
  view: StoreView;
  /**
   * Remembers how long each problem has existed or been absent. A problem is "unsettled" while it is gone, but the
   * recovery is not certain yet.
   */
  problemTracker: Pick<ProblemTracker, 'getActiveDuration' | 'getAbsentDuration' | 'isUnsettled'>;
  newId: () => string;
}

/** Returns the changes for one transaction. A notice is in the same transaction as the change of its incident. */
export function planIncidentChanges(groups: readonly ProblemGroup[], context: IncidentContext): StoreChange[] {
  const { view, now } = context;
  const changesByIncident: StoreChange[][] = [];
  let capacityLeft = limits.incidents_max - view.incidents.size;
  const currentKeys = new Set(groups.flatMap(({ problems }) => problems.map(({ key }) => key)));
  for (const group of groups) {
    if (changesByIncident.length === limits.incident_changes_max || (!group.incident && capacityLeft <= 0)) break;
    const incidentChanges = planIncident(group, currentKeys, context);
    if (incidentChanges.length === 0) continue;
    changesByIncident.push(incidentChanges);
    if (!group.incident) capacityLeft--;
  }
  const changes = changesByIncident.flat();
  const surplus = view.notices.size + changes.filter(({ kind }) => kind === 'notice').length - limits.notices_max;
  const dispensable = surplus > 0 ? [...view.notices.values()].sort(compareDispensability) : [];
  const expired = [...view.silences.values()].filter(({ until }) => parseTime(until) <= now);
  return [
    ...changes,
    ...dispensable.slice(0, surplus).map((object): StoreChange => ({ action: 'remove', kind: 'notice', object })),
    ...expired.map((object): StoreChange => ({ action: 'remove', kind: 'silence', object })),
  ];
}

/** The results of deploys give way to alerts, and older notices to newer ones. */
const compareDispensability = (a: Notice, b: Notice): number =>
  Number(b.kind === 'deploy') - Number(a.kind === 'deploy') || a.created_at.localeCompare(b.created_at);

/**
 * Returns the changes for one group of problems. `currentKeys` are those of all groups: an incident gives up a problem
 * that is now in another. An incident's `afterwards` is a note for its all-clear.
 */
function planIncident(
  { incident: old, problems: allProblems }: ProblemGroup,
  currentKeys: ReadonlySet<string>,
  context: IncidentContext,
): StoreChange[] {
  const { problemTracker, times } = context;
  const problems = allProblems.filter((problem) => !areAlertsDisabled(problem, context));
  const overdueProblems = problems.filter(
    (problem) => problemTracker.getActiveDuration(problem) >= getAlertDelay(problem, context),
  );
  if (!old && overdueProblems.length === 0) return [];
  const isInOtherGroup = (key: string): boolean =>
    currentKeys.has(key) && !allProblems.some((each) => each.key === key);
  const recentKeys = (old?.problems ?? []).filter(
    (key) => problemTracker.getAbsentDuration(key) < times.resolveAfter && !isInOtherGroup(key),
  );
  const keys = union(
    recentKeys,
    problems.map(({ key }) => key),
  ).slice(0, limits.incident_problems_max);
  if (old && keys.length === 0) return resolveIncident(old, context);

  const silences = listActiveSilences(context);
  const isUnsilenced = (problem: TracedProblem): boolean => !isSilenced(problem, silences, context);
  const alertable = overdueProblems.filter(isUnsilenced);
  // Somebody who has ignored a warning must learn that it has become critical.
  const isWorse = old?.severity === 'warning' && alertable.some(({ rule }) => rule.severity === 'critical');
  const notifiedIds = old?.channel_ids ?? [];
  const idsToNotify = selectChannels(alertable, context).filter((id) => isWorse || !notifiedIds.includes(id));
  const resolutionNote = findResolutionNote(problems) ?? old?.afterwards ?? '';
  const needsNotice = !old || isWorse || idsToNotify.length > 0;
  if (!needsNotice) {
    const isUnchanged = resolutionNote === old.afterwards && keys.join() === old.problems.join();
    if (isUnchanged && computeEndTime(old, problems, context) === old.until) return [];
  }

  const summary = needsNotice
    ? summarizeProblems(alertable.length > 0 ? problems.filter(isUnsilenced) : problems, context)
    : undefined;
  const changed = makeIncident({
    ...(old ?? { id: context.newId() }),
    ...(summary && describeIncident(summary, old, context)),
    // An incident keeps its original causes. If later problems added theirs, a long-lasting incident would absorb, and
    // so hide, everything else that happens to its services.
    causes: old?.causes ?? union(problems.map(({ cause }) => cause)),
    problems: keys,
    channel_ids: union(notifiedIds, idsToNotify),
    afterwards: resolutionNote,
  });
  const incident = { ...changed, until: computeEndTime(changed, problems, context) };
  return [
    { action: old ? 'update' : 'create', kind: 'incident', object: incident },
    ...createNotices({ ...incident, kind: 'firing' }, idsToNotify, context),
  ];
}

/**
 * Returns the incident's descriptive fields. `lead` is the main problem, and `titled` are the problems that the title
 * names.
 */
function describeIncident(
  summary: ProblemSummary,
  old: Incident | undefined,
  context: HealthContext,
): Partial<Incident> {
  const { primary, severity, title, titled } = summary;
  return {
    rule: primary.rule.code,
    labels: buildSubjectLabels(primary.subject, context),
    titled: union(titled.map(({ key }) => key)).slice(0, limits.incident_problems_max),
    severity: old?.severity === 'critical' ? 'critical' : severity,
    since: formatRfc3339(findSummaryStart(summary, old)),
    title: truncateToBytes(title, limits.notice_title_bytes_max),
    text: formatAlertText(summary),
  };
}

/**
 * Returns when the problems in the incident's title ended, or "" if they have not. The time is stored, since another
 * leader may send the all-clear.
 */
function computeEndTime(
  incident: Incident,
  problems: readonly HealthProblem[],
  { problemTracker, now }: IncidentContext,
): string {
  const keys = incident.titled;
  const active = problems.filter(({ key }) => keys.includes(key));
  if (active.length === 0)
    return incident.until || (keys.some((key) => problemTracker.isUnsettled(key)) ? '' : formatRfc3339(now));
  const end = findProblemsEnd(active);
  return end === undefined ? '' : formatRfc3339(end);
}

function resolveIncident(incident: Incident, context: IncidentContext): StoreChange[] {
  const { view, now, times } = context;
  const until = incident.until === '' ? now - times.resolveAfter : parseTime(incident.until);
  const allClear = formatAllClear(incident, until - parseTime(incident.since));
  const notifiedIds = incident.channel_ids.filter((id) => view.alertChannels.get(id));
  return [
    { action: 'remove', kind: 'incident', object: incident },
    ...createNotices({ ...incident, ...allClear, kind: 'resolved' }, notifiedIds, context),
  ];
}

function createNotices(
  incident: Incident & Pick<Notice, 'kind'>,
  channel_ids: string[],
  { newId }: IncidentContext,
): StoreChange[] {
  if (channel_ids.length === 0) return [];
  const { id: incident_id, kind, rule, severity, labels, since, title, text } = incident;
  const object = makeNotice({
    id: newId(),
    incident_id,
    kind,
    rule,
    severity,
    labels,
    since,
    title,
    text,
    channel_ids,
  });
  return [{ action: 'create', kind: 'notice', object }];
}

/**
 * Returns how long the problem must last before it is alerted: its services' own setting, or the cluster's alert delay
 * times the rule's factor `waits`.
 */
function getAlertDelay(problem: HealthProblem, context: HealthContext): Millis {
  const defaultDelay = problem.rule.waits * context.times.delay;
  const serviceDelays = listProblemServices(problem, context).map(
    ({ spec }) => parseAlertSettings(spec).after ?? defaultDelay,
  );
  return serviceDelays.length > 0 ? Math.min(...serviceDelays) : defaultDelay;
}

/**
 * Returns the ids of the channels that the services' labels name. Falls back to all channels, so that a label that
 * names no working channel cannot swallow a message.
 */
function selectChannels(problems: readonly HealthProblem[], context: IncidentContext): string[] {
  const channels = [...context.view.alertChannels.values()].filter(acceptsAlerts);
  const orAll = (ids: string[]): string[] => (ids.length > 0 ? ids : channels.map(({ id }) => id));
  const toChannelIds = (names: readonly string[] = []): string[] =>
    channels.filter(({ spec }) => names.includes(spec.name)).map(({ id }) => id);
  return union(
    problems.flatMap((problem) =>
      orAll(
        listProblemServices(problem, context).flatMap(({ spec }) =>
          orAll(toChannelIds(parseAlertSettings(spec).channels)),
        ),
      ),
    ),
  );
}

const union = (...lists: (readonly string[])[]): string[] => [...new Set(lists.flat())];
