/**
 * Renders the output of `swarm status`: the cluster's problems with advice, operations in progress, canary statistics
 * and silenced alerts.
 */
import { splitAdvice } from '../../lib/advice-list.js';
import { parseTime } from '../../lib/clock.js';
import { counted, formatSpan } from '../../lib/format.js';
import { silencedText } from '../../model/health/muting.js';
import { errorsText, latencyText } from '../../lib/answer-words.js';
import type { Answers } from '../../proto/gen/swarm/v1/Answers.js';
import { beyondTitle, lastingText } from '../../lib/trouble-words.js';
import type { Health } from '../../proto/gen/swarm/v1/Health.js';
import type { Silence } from '../../proto/gen/swarm/v1/Silence.js';
import type { Trial } from '../../proto/gen/swarm/v1/Trial.js';
import type { Trouble } from '../../proto/gen/swarm/v1/Trouble.js';
import { capital } from '../../lib/human.js';
import { asLines } from './visible.js';

/** Longer lists are truncated, so that the worst problems stay on the screen. */
const TROUBLES_MAX = 8;
const LINES_MAX = 6;

export function renderStatus(health: Health, trunc: boolean): string {
  const { troubles, counts, under_way, trials, silences, is_own_copy, notes } = health;
  const now = parseTime(health.time);
  const some = <T>(all: readonly T[], most: number, linesOf: (one: T) => string[]): string[] => {
    const shown = trunc ? all.slice(0, most) : all;
    const more = all.length - shown.length;
    return [...shown.flatMap(linesOf), ...(more > 0 ? [`  and ${more} more: use --no-trunc to see all`] : [])];
  };
  const section = (title: string, lines: readonly string[]): string[] =>
    lines.length > 0 ? ['', title, ...some(lines, LINES_MAX, (line) => [`  ${line}`])] : [];
  const troubleLines = ({ title, severity, since, until, is_muted, problems, before, advice }: Trouble): string[] => {
    const [lead, ...others] = problems;
    const marks = [
      severity,
      ...(since ? [lastingText({ since, until }, now, formatSpan)] : []),
      ...(is_muted ? ['no alerts'] : []),
    ];
    return [
      '',
      `${title} (${marks.join(', ')})`,
      ...[lead && beyondTitle(title, lead.text), lead?.detail, before].flatMap((line) => (line ? [`  ${line}`] : [])),
      ...some(others, LINES_MAX, ({ text }) => [`  - ${text}`]),
      ...renderAdvice(advice),
    ];
  };
  const verdict = troubles.length > 0 ? `${counted(troubles.length, 'problem')}.` : 'All is well.';
  return asLines([
    counts ? `${verdict} ${countsText(counts)}` : troubles.length > 0 ? verdict : 'This node is well.',
    ...(is_own_copy ? ["This is from this manager's own copy of the state, which may be outdated."] : []),
    ...some(troubles, TROUBLES_MAX, troubleLines),
    ...section('Under way:', under_way),
    ...some(trials, LINES_MAX, trialLines),
    ...section(
      'Silenced:',
      silences.map((silence) => silenceLine(silence, now)),
    ),
    ...(notes.length > 0 ? ['', ...notes.map((note) => `${capital(note)}.`)] : []),
  ]);
}

function renderAdvice(advice: string): string[] {
  const sentences = splitAdvice(advice);
  if (!sentences) return [`  What to do: ${advice}`];
  const lines = sentences.flatMap(({ text, steps }) => [
    ...(text ? [text] : []),
    ...steps.flatMap((ways, index) => {
      const mark = steps.length > 1 ? `${index + 1}. ` : '- ';
      const further = steps.length > 1 ? ' '.repeat(mark.length) : mark;
      return ways.map((way, at) => (at === 0 ? `  ${mark}${way}` : `  ${further}or ${way}`));
    }),
  ]);
  return ['  What to do:', ...lines.map((line) => `    ${line}`)];
}

function trialLines({ service, stable, canary }: Trial): string[] {
  if (!stable || !canary) return [];
  if (stable.requests + canary.requests === 0) return ['', `Canaries of ${service}: no requests are counted yet.`];
  const line = (side: string, answers: Answers): string =>
    answers.requests === 0
      ? `  ${side}: no requests`
      : `  ${side}: ${counted(answers.requests, 'request')}, errors ${errorsText(answers)}, latency ${latencyText(answers)}`;
  const title = `Canaries of ${service}, in the last ${formatSpan(canary.seconds * 1000)}:`;
  return ['', title, line('canary', canary), line('stable', stable)];
}

function countsText(counts: NonNullable<Health['counts']>): string {
  const part = (up: number, all: number, noun: string): string =>
    `${up === all ? '' : `${up} of `}${counted(all, noun)}`;
  const { nodes, nodes_up, managers, managers_up, services, tasks, tasks_up, jobs } = counts;
  const work = `${counted(services, 'service')} with ${part(tasks_up, tasks, 'task')}`;
  return `${part(nodes_up, nodes, 'node')}, ${part(managers_up, managers, 'manager')}, ${work}${jobs > 0 ? `, ${counted(jobs, 'job')}` : ''}.`;
}

function silenceLine(silence: Silence, now: number): string {
  const { until, author, comment } = silence;
  const rest = formatSpan(parseTime(until) - now);
  return `${silencedText(silence)}, for another ${rest}${author && `, by ${author}`}${comment && `: ${comment}`}`;
}
