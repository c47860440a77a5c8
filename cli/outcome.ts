/**
 * Pure functions that infer from an object's current state whether a change was applied, after the response to the
 * change was lost.
 */
import { shellQuote } from '../lib/shell-quote.js';
import {
  makeCluster,
  makeConfig,
  makeNetwork,
  makeNode,
  makeSecret,
  makeServiceSpec,
  sameMessage,
} from '../proto/objects.js';
import type { Effect } from '../proto/rpc/policy.js';

/** The common fields of requests that change an object. */
export interface Change {
  ref?: string;
  version?: number;
  spec?: { name?: string };
}

export interface Stored {
  id: string;
  version: { index: number } | null;
  spec: { name?: string } | null;
}

/**
 * - `made`: the change was applied.
 * - `missing`: the change was not applied, and is safe to retry, because it takes effect at most once.
 * - `pending`: the change was not applied, but may be in progress.
 * - `unclear`: another user may have changed the object.
 */
export type Outcome = 'made' | 'missing' | 'pending' | 'unclear';

/** `current` is undefined if the object does not exist. `isApplied` returns whether the object reflects the change. */
export function outcomeOf(
  effect: Exclude<Effect, 'reads' | 'acts'>,
  request: Change,
  now: Stored | undefined,
  isMade: (now: Stored) => boolean,
): Outcome {
  switch (effect) {
    case 'creates':
      // The lookup by name may also have matched a prefix of another object's id.
      if (!now || now.spec?.name !== request.spec?.name) return 'missing';
      return isMade(now) ? 'made' : 'unclear';
    case 'updates':
      if (!now || now.version?.index === request.version) return 'missing';
      return isMade(now) ? 'made' : 'unclear';
    case 'removes':
      if (!now) return 'made';
      return now.id === request.ref ? 'missing' : 'pending'; // the name may belong to another object by now
  }
}

/** Returns "Service" for "UpdateService". */
export const kindOf = (method: string): string => method.replace(/^[A-Z][a-z]+/, '');

/** For each kind of object: converts a specification into the form in which it is compared. */
const complete: Record<string, (spec: object) => object> = {
  Cluster: (spec) => makeCluster({ spec }).spec,
  Node: (spec) => makeNode({ spec }).spec,
  Service: (spec) => {
    const made = makeServiceSpec(spec);
    made.task_template.container_spec.pull_options = null; // responses never contain credentials
    return made;
  },
  Network: (spec) => makeNetwork({ spec }).spec,
  Secret: (spec) => makeSecret({ spec }).spec,
  Config: (spec) => makeConfig({ spec }).spec,
};

export function sameSpec(method: string, a: object | null | undefined, b: object | null | undefined): boolean {
  const form = complete[kindOf(method)];
  return Boolean(form && a && b) && sameMessage(form?.(a ?? {}), form?.(b ?? {}));
}

/** Returns the command with which the user can check whether a change was applied. */
export function commandFor(effect: Effect, method: string, { ref, spec }: Change): string {
  const kind = kindOf(method).toLowerCase();
  return effect === 'acts' || kind === 'cluster'
    ? 'swarm info'
    : `swarm ${kind} inspect ${shellQuote(spec?.name || (ref ?? ''))}`;
}
