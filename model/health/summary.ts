/**
 * Summarizes a group of problems that share one cause. Alerts and `swarm status` both use these texts. An incident is
 * the stored record of such a group, for which an alert was raised. Each problem has a `subject` (such as a node or a
 * service), and the health `rule` that found it. Rules with the topic "lost" are about nodes that are down or do not
 * answer, and all such problems share one title.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { truncateToBytes } from '../../lib/truncate.js';
import { formatSpan } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import type { Incident } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { diagnoseProblems, type ProblemDiagnosis } from './diagnosis.js';
import type { TracedProblem } from './causes.js';
import { toSubjectKey, type HealthContext, type HealthProblem, type HealthSubject } from './problem.js';
import { findEarliest } from './tasks.js';

export interface ProblemSummary extends ProblemDiagnosis {
  /** The most informative problem. */
  primary: HealthProblem;
  severity: Incident['severity'];
  /** The problems that the title covers. */
  titled: HealthProblem[];
  /** The other problems with the same cause. */
  others: HealthProblem[];
}

/** `problems`: the problems of one group, root causes first. Returns undefined if there are none. */
export function summarizeProblems(
  problems: readonly TracedProblem[],
  context: HealthContext,
): ProblemSummary | undefined {
  // Keep one problem for each subject and topic. The topics 'failures' and 'tasks' count as one, since the line about a
  // service's failures also says how many tasks it has.
  const toLineKey = ({ subject, rule }: HealthProblem): string =>
    toSubjectKey(subject, rule.topic === 'failures' ? 'tasks' : rule.topic);
  const [primary, ...others] = [...Map.groupBy(problems, toLineKey).values()].flatMap((sameLine) =>
    sameLine.slice(0, 1),
  );
  if (!primary) return undefined;
  return {
    ...diagnoseProblems(primary, problems, context),
    primary,
    severity: problems.some(({ rule }) => rule.severity === 'critical') ? 'critical' : 'warning',
    titled: primary.rule.topic === 'lost' ? problems.filter(({ rule }) => rule.topic === 'lost') : [primary],
    others,
  };
}

/**
 * Returns when the problems in the title began. The stored incident may know an earlier time, since the tasks that
 * showed the problem may be gone.
 */
export function findSummaryStart({ primary, titled }: ProblemSummary, incident: Incident | undefined): Millis {
  const isSameProblem =
    incident?.titled.includes(primary.key) && (incident.rule === primary.rule.code || primary.rule.topic === 'lost');
  return findEarliest([
    ...titled.map(({ since }) => since),
    ...(incident && isSameProblem ? [parseTime(incident.since)] : []),
  ]);
}

/** Returns when the last of the problems ended. Returns undefined if any of them continues, or there are none. */
export function findProblemsEnd(problems: readonly HealthProblem[]): Millis | undefined {
  const ends = problems.flatMap(({ until }) => until ?? []);
  return ends.length > 0 && ends.length === problems.length ? Math.max(...ends) : undefined;
}

/**
 * Returns the text of an alert. `before` describes the change that preceded the problem. The text lists as many of the
 * other problems as fit.
 */
export function formatAlertText(summary: ProblemSummary): string {
  const { primary, before, others } = summary;
  const maxBytes = limits.notice_text_bytes_max;
  const advice = `\n${truncateToBytes(summary.advice, maxBytes / 2)}.`;
  const formatOverflow = (count: number): string => (count > 0 ? `\n- and ${count} more: see "swarm status"` : '');
  const availableBytes = maxBytes - Buffer.byteLength(advice + formatOverflow(others.length));
  let text = truncateToBytes(before === undefined ? `${primary.text}.` : `${primary.text}. ${before}.`, availableBytes);
  let listedCount = 0;
  for (const other of others) {
    const longer = `${text}\n- ${other.text}`;
    if (Buffer.byteLength(longer) > availableBytes) break;
    [text, listedCount] = [longer, listedCount + 1];
  }
  return text + formatOverflow(others.length - listedCount) + advice;
}

/** Returns the sentence to add to the message that the problems are over, if any of them has one. */
export const findResolutionNote = (problems: readonly HealthProblem[]): string | undefined =>
  problems.find(({ resolutionNote }) => resolutionNote !== undefined)?.resolutionNote;

/** Returns the title and text of the message that an incident is over. */
export function formatAllClear({ title, afterwards }: Incident, durationMs: Millis): { title: string; text: string } {
  return {
    title: truncateToBytes(`Over: ${title}`, limits.notice_title_bytes_max),
    text: `Over after ${formatSpan(durationMs)}: ${title}.${afterwards && ` ${afterwards}.`}`,
  };
}

/** Returns the labels by which alert receivers and silences can select a subject. */
export function buildSubjectLabels({ kind, id, name }: HealthSubject, { view }: HealthContext): Record<string, string> {
  const stack = kind === 'service' ? view.services.get(id)?.spec.labels[STACK_LABEL] : undefined;
  return { [kind]: name, ...(stack !== undefined && { stack }) };
}
