/** Compares the runs of one case with two versions. */
import { isFaulty, type Outcome } from './measure.js';
import { sum } from './nodes.js';
import { aligned, megabytes, ofManagers, seconds, type Result } from './report.js';

interface Quantity {
  title: string;
  /** Undefined: the step has none. */
  read: (outcome: Outcome) => number | undefined;
  format: (value: number) => string;
}

const QUANTITIES: readonly Quantity[] = [
  { title: 'elapsed', read: ({ marks }) => marks.at(-1)?.after, format: seconds },
  {
    title: 'processor time of all managers',
    read: (outcome) => sum(ofManagers(outcome).map(({ processor }) => processor)),
    format: seconds,
  },
  {
    title: 'most memory of a manager',
    read: (outcome) => Math.max(...ofManagers(outcome).map(({ memoryBytes }) => memoryBytes)),
    format: megabytes,
  },
];

/** Returns the lines of a table. A step gets ratios only if it is sound in both runs. */
export function formatComparison(ours: Result, other: Result): string[] {
  const rows = ours.outcomes.map((outcome) => {
    const theirs = other.outcomes.find(({ step }) => step === outcome.step);
    if (!theirs || isFaulty(outcome) || isFaulty(theirs)) return [outcome.step, 'failed'];
    if (ofManagers(outcome).length !== ofManagers(theirs).length) return [outcome.step, 'no reading'];
    return [outcome.step, ...QUANTITIES.map((quantity) => formatRatio(quantity, outcome, theirs))];
  });
  return aligned([[`${ours.size.name} / ${other.size.name}`, ...QUANTITIES.map(({ title }) => title)], ...rows]);
}

function formatRatio({ read, format }: Quantity, ours: Outcome, theirs: Outcome): string {
  const [a, b] = [read(ours), read(theirs)];
  return a === undefined || !b ? '-' : `${format(a)} / ${format(b)} = ${(a / b).toFixed(2)}`;
}
