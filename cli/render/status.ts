/**
 * Renders the output of `swarm status`: the cluster's problems with advice, the operations in progress, the silenced
 * alerts, and the request statistics of canaries and of the stable tasks beside them.
 */
import { listDetailLines } from '../../model/health/follows.js';
import { splitAdvice } from '../../lib/advice-list.js';
import { parseTime } from '../../lib/clock.js';
import { DATA_AT_RISK_TITLE, describeDataAtRisk } from '../../lib/data-at-risk-text.js';
import { formatCount, formatSpan } from '../../lib/format.js';
import { formatHealthHeadline } from '../../lib/health-headline.js';
import { describeSilenceScope } from '../../model/health/muting.js';
import { formatErrorRate, formatLatency } from '../../lib/response-stats.js';
import type { Answers } from '../../proto/gen/swarm/v1/Answers.js';
import { stripTitlePrefix, describeProblemDuration } from '../../lib/problem-text.js';
import type { Health } from '../../proto/gen/swarm/v1/Health.js';
import type { Silence } from '../../proto/gen/swarm/v1/Silence.js';
import type { Trial } from '../../proto/gen/swarm/v1/Trial.js';
import type { Trouble } from '../../proto/gen/swarm/v1/Trouble.js';
import { capitalize } from '../../lib/human.js';
import { joinLines } from './escape.js';

/** Longer lists are truncated, so that the worst problems stay on the screen. */
const PROBLEM_GROUPS_MAX = 8;
const LINES_MAX = 6;

export function renderStatus(health: Health, shouldTruncate: boolean): string {
  const {
    troubles: problemGroups,
    counts,
    under_way,
    trials: canaryStatistics,
    silences,
    is_own_copy: mayBeOutdated,
    notes,
  } = health;
  const now = parseTime(health.time);
  const renderTruncated = <T>(items: readonly T[], maxItems: number, renderItem: (item: T) => string[]): string[] => {
    const shown = shouldTruncate ? items.slice(0, maxItems) : items;
    const omittedCount = items.length - shown.length;
    return [
      ...shown.flatMap(renderItem),
      ...(omittedCount > 0 ? [`  and ${omittedCount} more: use --no-trunc to see all`] : []),
    ];
  };
  const renderSection = (title: string, lines: readonly string[]): string[] =>
    lines.length > 0 ? ['', title, ...renderTruncated(lines, LINES_MAX, (line) => [`  ${line}`])] : [];
  /** A `Trouble` is a group of related problems. Its `before` describes a change that preceded them. */
  const renderProblemGroup = ({
    title,
    severity,
    since,
    until,
    is_muted,
    problems,
    before: previousChange,
    advice,
  }: Trouble): string[] => {
    const [mainProblem, ...others] = problems;
    const tags = [
      severity,
      ...(since ? [describeProblemDuration({ since, until }, now, formatSpan)] : []),
      ...(is_muted ? ['no alerts'] : []),
    ];
    return [
      '',
      `${title} (${tags.join(', ')})`,
      ...[
        mainProblem && stripTitlePrefix(title, mainProblem.text),
        ...(mainProblem ? listDetailLines(mainProblem) : []),
        previousChange,
      ].flatMap((line) => (line ? [`  ${line}`] : [])),
      ...renderTruncated(others, LINES_MAX, ({ text }) => [`  - ${text}`]),
      ...renderAdvice(advice),
    ];
  };
  const headline = `${formatHealthHeadline(health)}.`;
  return joinLines([
    counts ? `${headline} ${formatCounts(counts)}` : problemGroups.length > 0 ? headline : 'This node is well.',
    ...(mayBeOutdated ? ["This is from this manager's own copy of the state, which may be outdated."] : []),
    ...renderTruncated(problemGroups, PROBLEM_GROUPS_MAX, renderProblemGroup),
    ...renderSection('Risks:', health.risks.map(formatSentence)),
    ...renderSection('Under way:', under_way),
    ...renderTruncated(canaryStatistics, LINES_MAX, renderCanaryStatistics),
    ...renderSection(
      'Silenced:',
      silences.map((silence) => formatSilence(silence, now)),
    ),
    ...renderSection(
      `${DATA_AT_RISK_TITLE}:`,
      describeDataAtRisk(health.data_at_risk, now, shouldTruncate ? undefined : Infinity),
    ),
    ...(notes.length > 0 ? ['', ...notes.map(formatSentence)] : []),
  ]);
}

/** A first word with a colon is the name of an object, which must keep its case. */
const formatSentence = (text: string): string => `${/^\S+: /.test(text) ? text : capitalize(text)}.`;

/**
 * Renders advice as a list if it contains commands, and otherwise as one line. In the list, each sentence has steps to
 * take in order, and a step may have alternatives.
 */
function renderAdvice(advice: string): string[] {
  const sentences = splitAdvice(advice);
  if (!sentences) return [`  What to do: ${advice}`];
  const lines = sentences.flatMap(({ text, steps }) => [
    ...(text ? [text] : []),
    ...steps.flatMap((alternatives, index) => {
      const bullet = steps.length > 1 ? `${index + 1}. ` : '- ';
      const continuation = steps.length > 1 ? ' '.repeat(bullet.length) : bullet;
      return alternatives.map((alternative, position) =>
        position === 0 ? `  ${bullet}${alternative}` : `  ${continuation}or ${alternative}`,
      );
    }),
  ]);
  return ['  What to do:', ...lines.map((line) => `    ${line}`)];
}

/**
 * A `Trial` compares a service's canaries with its stable tasks. `Answers` are the statistics of one side's HTTP
 * responses.
 */
function renderCanaryStatistics({ service, stable, canary }: Trial): string[] {
  if (!stable || !canary) return [];
  if (stable.requests + canary.requests === 0) return ['', `Canaries of ${service}: no requests are counted yet.`];
  const formatVersionLine = (version: string, responses: Answers): string =>
    responses.requests === 0
      ? `  ${version}: no requests`
      : `  ${version}: ${formatCount(responses.requests, 'request')}, errors ${formatErrorRate(responses)}, latency ${formatLatency(responses)}`;
  const title = `Canaries of ${service}, in the last ${formatSpan(canary.seconds * 1000)}:`;
  return ['', title, formatVersionLine('canary', canary), formatVersionLine('stable', stable)];
}

function formatCounts(counts: NonNullable<Health['counts']>): string {
  const formatUpCount = (up: number, total: number, noun: string): string =>
    `${up === total ? '' : `${up} of `}${formatCount(total, noun)}`;
  const { nodes, nodes_up, managers, managers_up, services, tasks, tasks_up, jobs } = counts;
  const workloads = `${formatCount(services, 'service')} with ${formatUpCount(tasks_up, tasks, 'task')}`;
  return `${formatUpCount(nodes_up, nodes, 'node')}, ${formatUpCount(managers_up, managers, 'manager')}, ${workloads}${jobs > 0 ? `, ${formatCount(jobs, 'job')}` : ''}.`;
}

function formatSilence(silence: Silence, now: number): string {
  const { until, author, comment } = silence;
  const remaining = formatSpan(parseTime(until) - now);
  return `${describeSilenceScope(silence)}, for another ${remaining}${author && `, by ${author}`}${comment && `: ${comment}`}`;
}
