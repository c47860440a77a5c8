/** Judges what both swarms have shown after one step, by the table of documented differences. Pure. */
import type { Step } from './month.js';
import { UNREACHABLE, type Facts } from './observe.js';

export interface DifferingFact {
  fact: string;
  steps: readonly Step[];
  docker: string;
  ours: string;
}

export interface Difference {
  /** The first cell of its row in docs/reference/differences.md. */
  row: string;
  facts: readonly DifferingFact[];
}

/** Returns a line for each difference that is not in the table, and for each in the table that has not occurred. */
export function listFaults(step: Step, docker: Facts, ours: Facts, differences: readonly Difference[]): string[] {
  const documented = differences.flatMap(({ facts }) => facts).filter(({ steps }) => steps.includes(step));
  const names = new Set([...Object.keys(docker), ...Object.keys(ours), ...documented.map(({ fact }) => fact)]);
  return [...names].flatMap((fact) => {
    const seen = { docker: docker[fact] ?? '', ours: ours[fact] ?? '' };
    // Two requests that fail in the same way have compared nothing.
    if (seen.docker.includes(UNREACHABLE)) return `${fact} is ${format(seen)}`;
    const expected = documented.find((entry) => entry.fact === fact);
    if (!expected) return seen.docker === seen.ours ? [] : `${fact} is ${format(seen)}, which is not documented`;
    if (seen.docker === expected.docker && seen.ours === expected.ours) return [];
    return `${fact} is ${format(seen)}, but is documented as ${format(expected)}`;
  });
}

const format = ({ docker, ours }: { docker: string; ours: string }): string =>
  `"${docker}" under Docker Swarm and "${ours}" here`;
