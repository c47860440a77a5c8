/**
 * Formats the progress lines and final messages of commands that wait for services to converge. The input is one
 * "verdict" for each service: its phase, its errors, the state of each slot, and its task counts, of which `wanted` is
 * the desired number.
 */
import { toKebabCase, truncateToWidth } from '../../lib/human.js';
import { hasSucceeded } from '../../model/convergence/checker.js';
import type { ConvergenceVerdict } from '../../model/convergence/observed.js';
import { listProgressBlockers, formatProgressSummary } from '../../model/convergence/format.js';
import type { ProgressLine } from './display.js';

const SLOT_LINES_MAX = 20; // as in Docker: above this, only the total is shown
const ERROR_WIDTH = 75; // fits a narrow terminal
const STATE_WIDTH = 9; // the length of "preparing"

/**
 * Returns the lines for one service, as Docker shows it: the total, then a line for each slot. `noNode` means that no
 * node can run a task, which is not labelled as an error.
 */
export function formatServiceLines(verdict: ConvergenceVerdict): string[] {
  const slots = verdict.slots.length <= SLOT_LINES_MAX ? verdict.slots : [];
  return [
    ...formatHeaderLines(verdict),
    ...slots.map(({ name, state, err }) =>
      `${name}: ${toKebabCase(state).padEnd(STATE_WIDTH)} ${shortenError(err)}`.trimEnd(),
    ),
    ...(slots.length === 0 ? formatErrors(verdict).map((err) => (verdict.noNode ? err : `error: ${err}`)) : []),
    ...formatWaitLines(verdict),
  ];
}

/**
 * Only jobs have `active`: how many of their tasks run now, and may run at once. So a verdict without it is that of a
 * long-running service. `scheduleNote` is set for a job that runs on a schedule, and `isSkipped` for a job that has run
 * before and does not run again.
 */
function formatHeaderLines(verdict: ConvergenceVerdict): string[] {
  const { active, wanted, scheduleNote, isSkipped } = verdict;
  if (!active) return [`overall progress: ${formatProgressSummary(verdict)}`];
  if (scheduleNote !== undefined || isSkipped) return [`job progress: ${formatProgressSummary(verdict)}`];
  if (wanted === 0) return ['job progress: waiting for tasks'];
  return [`job progress: ${formatProgressSummary(verdict)}`, `active tasks: ${active.now} out of ${active.most} tasks`];
}

/**
 * Returns the lines for one of several services: the total, then a line for each error. `stopped` is set if a user has
 * stopped the service.
 */
export function formatSummaryLines(name: string, verdict: ConvergenceVerdict, taskNoun?: string): string[] {
  return [
    `${name}: ${formatProgressSummary(verdict, taskNoun)}${verdict.phase === 'converged' && !verdict.active && !verdict.stopped ? ', converged' : ''}`,
    ...[...formatErrors(verdict), ...formatWaitLines(verdict)].map((line) => `  ${line}`),
  ];
}

/** Returns the lines for several services. If they do not fit into `rows`, converged services come last. */
export function formatSummaries(
  names: readonly string[],
  verdicts: readonly ConvergenceVerdict[],
  rows: number,
): string[] {
  const summaries = verdicts.map((verdict, i) => ({
    isConverged: verdict.phase === 'converged',
    lines: formatSummaryLines(names[i] ?? '', verdict),
  }));
  const lines = summaries.flatMap((summary) => summary.lines);
  if (lines.length < rows) return lines;
  return summaries
    .toSorted((a, b) => Number(a.isConverged) - Number(b.isConverged))
    .flatMap((summary) => summary.lines);
}

/**
 * Returns the lines for several services, but omits those that neither change nor need attention. During an update, the
 * count is labelled "new tasks", since the old tasks may still be serving.
 */
export function formatFocusedLines(
  names: readonly string[],
  verdicts: readonly ConvergenceVerdict[],
  changingServices: ReadonlySet<string>,
): string[] {
  return verdicts.flatMap((verdict, i) => {
    const name = names[i] ?? '';
    const isReplacing = !hasSucceeded(verdict) && !verdict.rollingBack;
    if (changingServices.has(name)) return formatSummaryLines(name, verdict, isReplacing ? 'new tasks' : 'tasks');
    return needsAttention(verdict) ? formatSummaryLines(name, verdict) : [];
  });
}

/** Whether the service lacks tasks, has errors, or waits for something. */
export const needsAttention = (verdict: ConvergenceVerdict): boolean =>
  !hasSucceeded(verdict) &&
  (verdict.running !== verdict.wanted || formatErrors(verdict).length + formatWaitLines(verdict).length > 0);

/**
 * For output that is not a terminal: omits the lines for each slot, which would be many, but prints every error in
 * full.
 */
export function formatPlainLines(name: string, verdict: ConvergenceVerdict): ProgressLine[] {
  const { awaited, pause, phase } = verdict;
  const text = `${name}: ${formatProgressSummary(verdict)}${awaited === undefined ? '' : `, ${awaited}`}`;
  const notes = [...formatErrors(verdict, Infinity), ...(pause === undefined ? [] : [pause])];
  return [{ key: name, text, isFinal: phase !== 'waiting' }, ...notes.map((note) => `${name}: ${note}`)];
}

/** `pause` and `awaited` are texts that say why the service is waiting. */
const formatWaitLines = ({ pause, awaited }: ConvergenceVerdict): string[] =>
  [pause, awaited].flatMap((line) => line ?? []);

const formatErrors = (verdict: ConvergenceVerdict, width = ERROR_WIDTH): string[] =>
  listProgressBlockers(verdict).map((err) => shortenError(err, width));

/** Leaves out the errors that the final message of a failed service repeats. */
export function withoutRepeatedErrors(verdict: ConvergenceVerdict): ConvergenceVerdict {
  if (verdict.phase !== 'failed') return verdict;
  return {
    ...verdict,
    slots: verdict.slots.map((slot) => (verdict.message.includes(slot.err) ? { ...slot, err: '' } : slot)),
  };
}

/**
 * Returns the final message for a verdict, in Docker's words where Docker has one. The phase 'ended' means that the
 * service's tasks have exited successfully, and 'awaits_promotion' that trial tasks of a new version (canaries) wait
 * for the user's approval. `printedErrors` are errors that the user has already seen in full.
 */
export function formatFinalMessage(
  name: string,
  verdict: ConvergenceVerdict,
  printedErrors: readonly string[] = [],
): string {
  switch (verdict.phase) {
    case 'converged':
      if (verdict.stopped) return `Service ${name} is stopped${formatUnreachableNote(verdict.stopped.unreachable)}`;
      if (verdict.scheduleNote !== undefined) return `${name} ${verdict.scheduleNote}`;
      if (verdict.isSkipped) return `${name} does not run again: this version has run before`;
      return verdict.active ? 'job complete' : `verify: Service ${name} converged`;
    case 'ended':
      return `verify: the tasks of service ${name} have completed`;
    case 'awaits_promotion':
      return `${name}: ${verdict.message}`;
    case 'removed':
      return `Service ${name} was removed`;
    case 'failed':
      return printedErrors.reduce(
        (text, err) => text.replace(`: ${err}`, () => ' (see the error above)'),
        verdict.message,
      );
    case 'waiting':
      return 'Operation continuing in background.';
  }
}

const formatUnreachableNote = (count: number): string =>
  count === 0 ? '' : `, but ${count} of its tasks may still run on nodes that are down. They stop when these are back`;

const shortenError = (err: string, width = ERROR_WIDTH): string => truncateToWidth(err.replaceAll('\n', ' '), width);
