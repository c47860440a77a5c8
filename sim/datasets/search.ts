/** Visits every state of a scope, breadth first. So the first path that breaks a rule is a shortest one. */
import { SwarmError } from '../../lib/errors.js';
import { Violation } from './ghost.js';
import { PLACEMENT_SCOPES } from './placement/scopes.js';
import { PlacementWorld } from './placement/world.js';
import { SCOPES, type Bounds } from './scopes.js';
import type { SearchSpace } from './space.js';
import { World } from './world.js';

export const SCOPE_NAMES = [...SCOPES, ...PLACEMENT_SCOPES].map(({ name }) => name);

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
export function search(name: string, bounds: Bounds, until?: string): SearchResult {
  for (const scope of SCOPES) if (scope.name === name) return explore(new World(scope, bounds), until);
  for (const scope of PLACEMENT_SCOPES)
    if (scope.name === name) return explore(new PlacementWorld(scope, bounds), until);
  throw new Error(`the scopes are ${SCOPE_NAMES.join(', ')}`);
}

function explore<State>(world: SearchSpace<State>, until: string | undefined): SearchResult {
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
  return { states: seen.size, stores: world.countStores(), depth, counterexamples: [...found.values()] };
}

const listPath = (trail: Trail | undefined): string[] => (trail ? [...listPath(trail.before), trail.action] : []);

export const formatCounterexample = ({ rule, message, path }: Counterexample): string =>
  [`${rule}: ${message}`, ...path.map((action, index) => `${String(index + 1).padStart(4)}. ${action}`)].join('\n');
