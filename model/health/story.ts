/** Summarizes a group of problems that share one cause. Alerts and `swarm status` both use these texts. */
import { parseTime, type Millis } from '../../lib/clock.js';
import { cut } from '../../lib/cut.js';
import { formatSpan } from '../../lib/format.js';
import { groupBy } from '../../lib/group-by.js';
import { limits } from '../../lib/limits.js';
import type { Incident } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { blameOf, type Blame } from './blame.js';
import type { Traced } from './causes.js';
import { keyOf, type Facts, type Problem, type Subject } from './problem.js';
import { earliest } from './tasks.js';

export interface Story extends Blame {
  /** The most informative problem. */
  lead: Problem;
  severity: Incident['severity'];
  /** The problems that the title covers. */
  titled: Problem[];
  /** The other problems with the same cause. */
  others: Problem[];
}

/** `problems`: the problems of one group, root causes first. Returns undefined if there are none. */
export function storyOf(problems: readonly Traced[], facts: Facts): Story | undefined {
  // The line about a service's failures also says how many tasks it has, so both topics share one line.
  const lineOf = ({ subject, rule }: Problem): string =>
    keyOf(subject, rule.topic === 'failures' ? 'tasks' : rule.topic);
  const [lead, ...others] = [...groupBy(problems, lineOf).values()].flatMap((same) => same.slice(0, 1));
  if (!lead) return undefined;
  return {
    ...blameOf(lead, problems, facts),
    lead,
    severity: problems.some(({ rule }) => rule.severity === 'critical') ? 'critical' : 'warning',
    titled: lead.rule.topic === 'lost' ? problems.filter(({ rule }) => rule.topic === 'lost') : [lead],
    others,
  };
}

/**
 * Returns when the problems in the title began. The stored incident may know an earlier time, since the tasks that
 * showed the problem may be gone.
 */
export function beginningOf({ lead, titled }: Story, incident: Incident | undefined): Millis {
  const isSame =
    incident?.titled.includes(lead.key) && (incident.rule === lead.rule.code || lead.rule.topic === 'lost');
  return earliest([...titled.map(({ since }) => since), ...(incident && isSame ? [parseTime(incident.since)] : [])]);
}

/** Returns when the last of the problems ended. Returns undefined if any of them continues, or there are none. */
export function endOf(problems: readonly Problem[]): Millis | undefined {
  const ends = problems.flatMap(({ until }) => until ?? []);
  return ends.length > 0 && ends.length === problems.length ? Math.max(...ends) : undefined;
}

/** Returns the text of an alert. It lists as many of the other problems as fit. */
export function textOf(story: Story): string {
  const { lead, before, others } = story;
  const most = limits.notice_text_bytes_max;
  const advice = `\n${cut(story.advice, most / 2)}.`;
  const more = (count: number): string => (count > 0 ? `\n- and ${count} more: see "swarm status"` : '');
  const room = most - Buffer.byteLength(advice + more(others.length));
  let text = cut(before === undefined ? `${lead.text}.` : `${lead.text}. ${before}.`, room);
  let told = 0;
  for (const other of others) {
    const longer = `${text}\n- ${other.text}`;
    if (Buffer.byteLength(longer) > room) break;
    [text, told] = [longer, told + 1];
  }
  return text + more(others.length - told) + advice;
}

export const afterwardsOf = (problems: readonly Problem[]): string | undefined =>
  problems.find(({ afterwards }) => afterwards !== undefined)?.afterwards;

/** Returns the title and text of the message that an incident is over. */
export function allClearOf({ title, afterwards }: Incident, lasted: Millis): { title: string; text: string } {
  return {
    title: cut(`Over: ${title}`, limits.notice_title_bytes_max),
    text: `Over after ${formatSpan(lasted)}: ${title}.${afterwards && ` ${afterwards}.`}`,
  };
}

/** Returns the labels by which alert receivers and silences can select a subject. */
export function labelsOf({ kind, id, name }: Subject, { view }: Facts): Record<string, string> {
  const stack = kind === 'service' ? view.services.get(id)?.spec.labels[STACK_LABEL] : undefined;
  return { [kind]: name, ...(stack !== undefined && { stack }) };
}
