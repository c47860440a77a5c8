export interface Case {
  /** Says what n counts. */
  name: string;
  /** The smaller n. */
  size: number;
  /** How the necessary work depends on n. */
  job: 'constant' | 'linear';
  setUp: (size: number) => Trial | Promise<Trial>;
}

export interface Trial {
  /** Precedes each run, and is not measured. */
  prepare?: () => unknown;
  run: () => unknown;
  /** Throws unless the last run has done its work. */
  check: () => void;
}

/** Returns the trial of a function whose result shows its work. */
export function trialOf<Result>(compute: () => Result, check: (result: Result) => void): Trial {
  let result: Result;
  return { run: () => void (result = compute()), check: () => check(result) };
}

export const times = <Item>(count: number, make: (index: number) => Item): Item[] =>
  Array.from({ length: count }, (_, index) => make(index));
