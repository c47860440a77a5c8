/** Visits every state of a scope, breadth first. So the first path that breaks a rule is a shortest one. */
import { SwarmError } from '../../lib/errors.js';
import { Violation } from './ghost.js';
import type { Bounds, Scope } from './scopes.js';
import { World, type State } from './world.js';

export { findScope } from './scopes.js';

export interface Counterexample {
  rule: string;
  message: string;
  path: string[];
}

export interface SearchResult {
  states: number;
  /** The different states of the managers among them. The rules run once for each of these and each action. */
  stores: number;
  /** The length of the longest of the shortest paths. */
  depth: number;
  /** The first for each rule. */
  counterexamples: Counterexample[];
}

interface Trail {
  action: string;
  before: Trail | undefined;
}

/** Ends after the first level at which a rule is broken. With `until`, only that rule ends it. */
export function search(scope: Scope, bounds: Bounds, until?: string): SearchResult {
  const world = new World(scope, bounds);
  const first = world.createState();
  const seen = new Set([world.formatKey(first)]);
  const found = new Map<string, Counterexample>();
  let level: [State, Trail | undefined][] = [[first, undefined]];
  let depth = -1;
  for (; level.length > 0 && (until ? !found.has(until) : found.size === 0); depth++) {
    const nextLevel: typeof level = [];
    for (const [state, before] of level)
      world.listActions(state, (action, step) => {
        try {
          const next = step();
          const { size } = seen;
          if (next && seen.add(world.formatKey(next)).size > size) nextLevel.push([next, { action, before }]);
        } catch (error) {
          if (!(error instanceof Violation || error instanceof SwarmError)) throw error;
          // The store or a step of the deploy refuses what the plan or the scheduler has allowed.
          const rule = error instanceof Violation ? error.rule : 'one verdict';
          found.getOrInsertComputed(rule, () => ({ rule, message: error.message, path: listPath({ action, before }) }));
        }
      });
    level = nextLevel;
  }
  return { states: seen.size, stores: world.managers.stores.size, depth, counterexamples: [...found.values()] };
}

const listPath = (trail: Trail | undefined): string[] => (trail ? [...listPath(trail.before), trail.action] : []);

export const formatCounterexample = ({ rule, message, path }: Counterexample): string =>
  [`${rule}: ${message}`, ...path.map((action, index) => `${String(index + 1).padStart(4)}. ${action}`)].join('\n');
