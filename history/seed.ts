/** Runs one seed, and judges it. */
import { getErrorMessage } from '../lib/errors.js';
import type { WithBackend } from './backend.js';
import { checkHistory } from './check/check.js';
import { formatCommand, formatTime, isReadOnly } from './check/facts.js';
import type { Violation } from './check/violation.js';
import type { History } from './history.js';
import { findKnownFailure } from './known-failures.js';
import { drawPlan, type PlanOptions } from './plan.js';
import { playPlan } from './play.js';

export interface Finding {
  readonly rule: Violation['rule'];
  readonly message: string;
  /** Its name in KNOWN_FAILURES. */
  readonly known: string | undefined;
}

export interface SeedResult {
  readonly seed: number;
  /** The numbers of the steps that were played. */
  readonly steps: readonly number[];
  readonly findings: readonly Finding[];
  /** The edits, commands and faults in their order, for people. */
  readonly events: readonly string[];
  /** How often things have happened, by their names. */
  readonly counts: Readonly<Record<string, number>>;
}

export interface SeedOptions extends PlanOptions {
  readonly trace?: ((line: string) => void) | undefined;
  readonly onHistory?: ((history: History) => void) | undefined;
}

export const listUnknown = ({ findings }: SeedResult): Finding[] => findings.filter(({ known }) => !known);

export async function runSeed(withBackend: WithBackend, seed: number, options: SeedOptions = {}): Promise<SeedResult> {
  const plan = drawPlan(seed, options);
  const steps = plan.steps.map(({ number }) => number);
  const { trace, onHistory } = options;
  trace?.(`plan: ${JSON.stringify({ ...plan.topology, ...plan.project })}`);
  let history: History;
  try {
    history = await withBackend(plan.topology, seed, (backend) => {
      const start = backend.clock.now();
      return playPlan(backend, plan, (line) =>
        trace?.(`${((backend.clock.now() - start) / 1000).toFixed(1).padStart(6)} ${line}`),
      );
    });
  } catch (error) {
    const finding = { rule: 'unexpected error', message: getErrorMessage(error), known: undefined } as const;
    return { seed, steps, findings: [finding], events: [], counts: {} };
  }
  onHistory?.(history);
  return { seed, steps, ...judgeHistory(history) };
}

export function judgeHistory(history: History): Omit<SeedResult, 'seed' | 'steps'> {
  const findings = checkHistory(history).map((violation) => ({
    rule: violation.rule,
    message: `at ${formatTime(history, violation.at)}, ${violation.message}`,
    known: findKnownFailure(violation, history),
  }));
  const { calls, commands, faults, start, recovery } = history;
  const counts = {
    commands: commands.length,
    faults: faults.length,
    'ways back from an app upgrade': commands.filter(({ args, outcome }) => args.includes('--set') && outcome === 'ok')
      .length,
    'undone mistakes': Number(history.mistake !== undefined),
    requests: calls.length,
    'confirmed numbers': calls.filter(({ request, outcome }) => request.type === 'add' && outcome === 'ok').length,
    'seconds of history': Math.round((recovery.end - start) / 1000),
  };
  return { findings, counts, events: listEvents(history) };
}

function listEvents(history: History): string[] {
  const { commands, edits, faults, recovery } = history;
  const events = [
    ...edits.map(({ at, description }) => ({ at, text: `edit: ${description}` })),
    { at: recovery.start, text: 'the recovery begins' },
    ...commands
      .filter((command) => !isReadOnly(command))
      .map((command) => ({
        at: command.start,
        text: `${command.host}$ swarm ${formatCommand(command)} (${command.outcome})`,
      })),
    ...faults.map(({ start, end, type, host }) => ({
      at: start,
      text: `fault: ${type} on ${host}, until ${formatTime(history, end)}`,
    })),
  ];
  return events.sort((a, b) => a.at - b.at).map(({ at, text }) => `${formatTime(history, at).padStart(8)}  ${text}`);
}
