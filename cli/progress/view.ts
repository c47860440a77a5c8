/**
 * Formats verdicts as progress lines and final messages. A verdict is the convergence state of one service: its task
 * counts, the state of each slot (replica), its errors, and its phase.
 */
import { dashed, ellipsis } from '../../lib/human.js';
import { hasSucceeded } from '../../model/convergence/judge.js';
import type { Verdict } from '../../model/convergence/observed.js';
import { hindrances, overall } from '../../model/convergence/words.js';
import type { ProgressLine } from './display.js';

const BARS_MAX = 20; // as in Docker: above this, only the total is shown
const ERROR_WIDTH = 75; // fits a narrow terminal
const STATE_WIDTH = 9; // the length of "preparing"

/** Returns the lines for one service, as Docker shows it: the total, then a line for each slot. */
export function serviceLines(verdict: Verdict): string[] {
  const bars = verdict.slots.length <= BARS_MAX ? verdict.slots : [];
  return [
    ...headLines(verdict),
    ...bars.map(({ name, state, err }) => `${name}: ${dashed(state).padEnd(STATE_WIDTH)} ${shown(err)}`.trimEnd()),
    ...(bars.length === 0 ? errors(verdict).map((err) => (verdict.noNode ? err : `error: ${err}`)) : []),
    ...pauseLines(verdict),
  ];
}

function headLines(verdict: Verdict): string[] {
  const { active, wanted, outlook, isSkipped } = verdict;
  if (!active) return [`overall progress: ${overall(verdict)}`];
  if (outlook !== undefined || isSkipped) return [`job progress: ${overall(verdict)}`];
  if (wanted === 0) return ['job progress: waiting for tasks'];
  return [`job progress: ${overall(verdict)}`, `active tasks: ${active.now} out of ${active.most} tasks`];
}

/** Returns the lines for one of several services: the total, then a line for each error. */
export function summaryLines(name: string, verdict: Verdict, tasks?: string): string[] {
  return [
    `${name}: ${overall(verdict, tasks)}${verdict.phase === 'converged' && !verdict.active && !verdict.stopped ? ', converged' : ''}`,
    ...[...errors(verdict), ...pauseLines(verdict)].map((line) => `  ${line}`),
  ];
}

/** Returns the lines for several services. If they do not fit into `rows`, converged services come last. */
export function summaries(names: readonly string[], verdicts: readonly Verdict[], rows: number): string[] {
  const all = verdicts.map((verdict, i) => ({
    isConverged: verdict.phase === 'converged',
    lines: summaryLines(names[i] ?? '', verdict),
  }));
  const lines = all.flatMap((one) => one.lines);
  if (lines.length < rows) return lines;
  return all.toSorted((a, b) => Number(a.isConverged) - Number(b.isConverged)).flatMap((one) => one.lines);
}

/**
 * Omits services that neither change nor need attention. During an update, the count is labelled "new tasks", since the
 * old tasks may still be serving.
 */
export function focusedLines(
  names: readonly string[],
  verdicts: readonly Verdict[],
  focus: ReadonlySet<string>,
): string[] {
  return verdicts.flatMap((verdict, i) => {
    const name = names[i] ?? '';
    const isReplacing = !hasSucceeded(verdict) && !verdict.rollingBack;
    if (focus.has(name)) return summaryLines(name, verdict, isReplacing ? 'new tasks' : 'tasks');
    const lines = summaryLines(name, verdict);
    return hasSucceeded(verdict) || (verdict.running === verdict.wanted && lines.length === 1) ? [] : lines;
  });
}

/**
 * For output that is not a terminal: omits the lines for each slot, which would be many, but prints every error in
 * full.
 */
export function plainLines(name: string, verdict: Verdict): ProgressLine[] {
  const { awaited, pause, phase } = verdict;
  const text = `${name}: ${overall(verdict)}${awaited === undefined ? '' : `, ${awaited}`}`;
  const notes = [...errors(verdict, Infinity), ...(pause === undefined ? [] : [pause])];
  return [{ key: name, text, isFinal: phase !== 'waiting' }, ...notes.map((note) => `${name}: ${note}`)];
}

const pauseLines = ({ pause, awaited }: Verdict): string[] => [pause, awaited].flatMap((line) => line ?? []);

const errors = (verdict: Verdict, width = ERROR_WIDTH): string[] => hindrances(verdict).map((err) => shown(err, width));

/** Leaves out the errors that the final message of a failed service repeats. */
export function withoutRepetition(verdict: Verdict): Verdict {
  if (verdict.phase !== 'failed') return verdict;
  return {
    ...verdict,
    slots: verdict.slots.map((slot) => (verdict.message.includes(slot.err) ? { ...slot, err: '' } : slot)),
  };
}

/**
 * Returns the final message for a verdict, in Docker's words where Docker has one. `printedErrors` are errors that the
 * user has already seen in full.
 */
export function ending(name: string, verdict: Verdict, written: readonly string[] = []): string {
  switch (verdict.phase) {
    case 'converged':
      if (verdict.stopped) return `Service ${name} is stopped${unreachableNote(verdict.stopped.unreachable)}`;
      if (verdict.outlook !== undefined) return `${name} ${verdict.outlook}`;
      if (verdict.isSkipped) return `${name} does not run again: this version has run before`;
      return verdict.active ? 'job complete' : `verify: Service ${name} converged`;
    case 'ended':
      return `verify: the tasks of service ${name} have completed`;
    case 'awaits_promotion':
      return `${name}: ${verdict.message}`;
    case 'removed':
      return `Service ${name} was removed`;
    case 'failed':
      return written.reduce((text, err) => text.replace(`: ${err}`, () => ' (see the error above)'), verdict.message);
    case 'waiting':
      return 'Operation continuing in background.';
  }
}

const unreachableNote = (count: number): string =>
  count === 0 ? '' : `, but ${count} of its tasks may still run on nodes that are down. They stop when these are back`;

const shown = (err: string, width = ERROR_WIDTH): string => ellipsis(err.replaceAll('\n', ' '), width);
