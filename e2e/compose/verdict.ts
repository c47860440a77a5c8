/** Judges what one project has reported in one step, by the table of documented differences. Pure. */
import { PROBE_FAILED, type Step } from './project.js';
import type { Plan } from './sides.js';

export interface Outcome {
  project: string;
  step: Step;
  /** Facts by their names. A fact that one side lacks counts as "". */
  compose: ReadonlyMap<string, string>;
  swarm: ReadonlyMap<string, string>;
  /** Undefined if the step has no deploy. */
  plan: Plan | undefined;
}

export interface DifferingFact {
  project: string;
  fact: string;
  /** Default: all. */
  steps?: readonly Step[];
  compose: string;
  swarm: string;
}

export interface Difference {
  /** The first cell of its row in the guide's table. */
  row: string;
  facts: readonly DifferingFact[];
  /** What the plan of this step must say. Other plans of the project may repeat it. */
  plans?: readonly { project: string; step: Step; text: RegExp }[];
}

/** Returns a line for each difference that is not in the table, and for each in the table that has not occurred. */
export function listFaults(outcome: Outcome, differences: readonly Difference[]): string[] {
  const faults = [...listFactFaults(outcome, differences), ...listPlanFaults(outcome, differences)];
  return faults.map((fault) => `${outcome.project}, ${outcome.step}: ${fault}`);
}

function listFactFaults({ project, step, compose, swarm }: Outcome, differences: readonly Difference[]): string[] {
  const documented = differences
    .flatMap(({ facts }) => facts)
    .filter((entry) => entry.project === project && (entry.steps?.includes(step) ?? true));
  const names = new Set([...compose.keys(), ...swarm.keys(), ...documented.map(({ fact }) => fact)]);
  return [...names].flatMap((fact) => {
    const seen = { compose: compose.get(fact) ?? '', swarm: swarm.get(fact) ?? '' };
    // Two probes that fail in the same way have compared nothing.
    if (seen.compose.includes(PROBE_FAILED)) return `${fact} is ${format(seen)}`;
    const expected = documented.find((entry) => entry.fact === fact);
    if (!expected) return seen.compose === seen.swarm ? [] : `${fact} is ${format(seen)}, which is not documented`;
    if (seen.compose === expected.compose && seen.swarm === expected.swarm) return [];
    return `${fact} is ${format(seen)}, but is documented as ${format(expected)}`;
  });
}

const format = ({ compose, swarm }: { compose: string; swarm: string }): string =>
  `"${compose}" under Compose and "${swarm}" on the swarm`;

/** A warning that belongs to no difference is a fault too, since it would be noise for a project that works. */
function listPlanFaults({ project, step, plan }: Outcome, differences: readonly Difference[]): string[] {
  const expected = differences.flatMap(({ plans = [] }) => plans).filter((entry) => entry.project === project);
  const missing = expected.filter((entry) => entry.step === step && !entry.text.test(plan?.text ?? ''));
  const unexpected = (plan?.warnings ?? []).filter((line) => !expected.some(({ text }) => text.test(line)));
  return [
    ...missing.map(({ text }) => `the plan lacks ${String(text)}`),
    ...unexpected.map((line) => `no difference explains "${line}"`),
  ];
}
