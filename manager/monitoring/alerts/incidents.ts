/**
 * Decides which incidents open, change and resolve, and which alert channels are notified. An incident groups the
 * lasting problems of one cause. A notice is a stored message for the channels: "firing", or the all-clear, "resolved".
 * Pure.
 */
import { parseTime, rfc3339, type Millis } from '../../../lib/clock.js';
import { cut } from '../../../lib/cut.js';
import { limits } from '../../../lib/limits.js';
import type { Traced, Trouble } from '../../../model/health/causes.js';
import { alertSettingsOf } from '../../../model/health/labels.js';
import { activeSilences, isSilenced, isTurnedOff, ownersOf } from '../../../model/health/muting.js';
import type { Facts, Problem } from '../../../model/health/problem.js';
import {
  afterwardsOf,
  allClearOf,
  beginningOf,
  endOf,
  labelsOf,
  storyOf,
  textOf,
  type Story,
} from '../../../model/health/story.js';
import { makeIncident, makeNotice } from '../../../proto/alert-objects.js';
import type { Incident, Notice } from '../../../proto/types.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { takesMessages } from '../channels/queue.js';
import type { Sightings } from './sightings.js';

export interface Occasion extends Facts {
  view: StoreView;
  seen: Pick<Sightings, 'presentFor' | 'goneFor' | 'isUnsettled'>;
  newId: () => string;
}

/** Returns the changes for one transaction. A notice is in the same transaction as the change of its incident. */
export function decide(troubles: readonly Trouble[], occasion: Occasion): StoreChange[] {
  const { view, now } = occasion;
  const steps: StoreChange[][] = [];
  let room = limits.incidents_max - view.incidents.size;
  for (const trouble of troubles) {
    if (steps.length === limits.incident_changes_max || (!trouble.incident && room <= 0)) break;
    const step = stepOf(trouble, occasion);
    if (step.length === 0) continue;
    steps.push(step);
    if (!trouble.incident) room--;
  }
  const changes = steps.flat();
  const surplus = view.notices.size + changes.filter(({ kind }) => kind === 'notice').length - limits.notices_max;
  const oldest = surplus > 0 ? [...view.notices.values()].sort((a, b) => a.created_at.localeCompare(b.created_at)) : [];
  const expired = [...view.silences.values()].filter(({ until }) => parseTime(until) <= now);
  return [
    ...changes,
    ...oldest.slice(0, surplus).map((object): StoreChange => ({ action: 'remove', kind: 'notice', object })),
    ...expired.map((object): StoreChange => ({ action: 'remove', kind: 'silence', object })),
  ];
}

function stepOf({ incident: old, problems: all }: Trouble, occasion: Occasion): StoreChange[] {
  const { seen, times } = occasion;
  const problems = all.filter((problem) => !isTurnedOff(problem, occasion));
  const due = problems.filter((problem) => seen.presentFor(problem) >= waitOf(problem, occasion));
  if (!old && due.length === 0) return [];
  const kept = (old?.problems ?? []).filter((key) => seen.goneFor(key) < times.calm);
  const keys = union(
    kept,
    problems.map(({ key }) => key),
  ).slice(0, limits.incident_problems_max);
  if (old && keys.length === 0) return ending(old, occasion);

  const silences = activeSilences(occasion);
  const isHeard = (problem: Traced): boolean => !isSilenced(problem, silences, occasion);
  const loud = due.filter(isHeard);
  // Somebody who has ignored a warning must learn that it has become critical.
  const isWorse = old?.severity === 'warning' && loud.some(({ rule }) => rule.severity === 'critical');
  const told = old?.channel_ids ?? [];
  const untold = channelsFor(loud, occasion).filter((id) => isWorse || !told.includes(id));
  const afterwards = afterwardsOf(problems) ?? old?.afterwards ?? '';
  const isNews = !old || isWorse || untold.length > 0;
  if (!isNews) {
    const isSame = afterwards === old.afterwards && keys.join() === old.problems.join();
    if (isSame && untilOf(old, problems, occasion) === old.until) return [];
  }

  const story = isNews ? storyOf(loud.length > 0 ? problems.filter(isHeard) : problems, occasion) : undefined;
  const changed = makeIncident({
    ...(old ?? { id: occasion.newId() }),
    ...(story && described(story, old, occasion)),
    // Later problems add no cause. Otherwise a long-lasting incident would hide everything else that happens to their
    // services.
    causes: old?.causes ?? union(problems.map(({ cause }) => cause)),
    problems: keys,
    channel_ids: union(told, untold),
    afterwards,
  });
  const incident = { ...changed, until: untilOf(changed, problems, occasion) };
  return [
    { action: old ? 'update' : 'create', kind: 'incident', object: incident },
    ...notices({ ...incident, kind: 'firing' }, untold, occasion),
  ];
}

function described(story: Story, old: Incident | undefined, facts: Facts): Partial<Incident> {
  const { lead, severity, title, titled } = story;
  return {
    rule: lead.rule.code,
    labels: labelsOf(lead.subject, facts),
    titled: union(titled.map(({ key }) => key)).slice(0, limits.incident_problems_max),
    severity: old?.severity === 'critical' ? 'critical' : severity,
    since: rfc3339(beginningOf(story, old)),
    title: cut(title, limits.notice_title_bytes_max),
    text: textOf(story),
  };
}

/**
 * Returns when the problems in the incident's title ended, or "" if they have not. The time is stored, since another
 * leader may send the all-clear.
 */
function untilOf(incident: Incident, problems: readonly Problem[], { seen, now }: Occasion): string {
  // A leader of an older version does not store `titled`, the keys of the problems in the title.
  const keys = incident.titled.length > 0 ? incident.titled : incident.problems;
  const present = problems.filter(({ key }) => keys.includes(key));
  if (present.length === 0) return incident.until || (keys.some((key) => seen.isUnsettled(key)) ? '' : rfc3339(now));
  const end = endOf(present);
  return end === undefined ? '' : rfc3339(end);
}

function ending(incident: Incident, occasion: Occasion): StoreChange[] {
  const { view, now, times } = occasion;
  const until = incident.until === '' ? now - times.calm : parseTime(incident.until);
  const words = allClearOf(incident, until - parseTime(incident.since));
  const told = incident.channel_ids.filter((id) => view.alertChannels.get(id));
  return [
    { action: 'remove', kind: 'incident', object: incident },
    ...notices({ ...incident, ...words, kind: 'resolved' }, told, occasion),
  ];
}

function notices(about: Incident & Pick<Notice, 'kind'>, channel_ids: string[], { newId }: Occasion): StoreChange[] {
  if (channel_ids.length === 0) return [];
  const { id: incident_id, kind, rule, severity, labels, since, title, text } = about;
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

function waitOf(problem: Problem, facts: Facts): Millis {
  const usual = problem.rule.waits * facts.times.delay;
  const asked = ownersOf(problem, facts).map(({ spec }) => alertSettingsOf(spec).after ?? usual);
  return asked.length > 0 ? Math.min(...asked) : usual;
}

/**
 * Returns the ids of the channels that the services' labels name. Falls back to all channels, so that a label that
 * names no working channel cannot swallow a message.
 */
function channelsFor(problems: readonly Problem[], occasion: Occasion): string[] {
  const channels = [...occasion.view.alertChannels.values()].filter(takesMessages);
  const orAll = (ids: string[]): string[] => (ids.length > 0 ? ids : channels.map(({ id }) => id));
  const idsOf = (names: readonly string[] = []): string[] =>
    channels.filter(({ spec }) => names.includes(spec.name)).map(({ id }) => id);
  return union(
    problems.flatMap((problem) =>
      orAll(ownersOf(problem, occasion).flatMap(({ spec }) => orAll(idsOf(alertSettingsOf(spec).channels)))),
    ),
  );
}

const union = (...lists: (readonly string[])[]): string[] => [...new Set(lists.flat())];
