/** Finds out whether a change was made if its answer was lost, from the current state of its object. Pure. */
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
 * `made`: the change was made. `missing`: it was not made, and can be requested again, because it takes effect at most
 * once. `pending`: it was not made, but may be in progress. `unclear`: another user may have changed the object.
 */
export type Outcome = 'made' | 'missing' | 'pending' | 'unclear';

/** `isMade`: returns whether the object is as the change makes it. */
export function outcomeOf(
  effect: Exclude<Effect, 'reads' | 'acts'>,
  request: Change,
  now: Stored | undefined,
  isMade: (now: Stored) => boolean,
): Outcome {
  switch (effect) {
    case 'creates':
      // the name may also be the beginning of another object's id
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

/** Converts the specifications of each kind into the form in which they are compared. */
const complete: Record<string, (spec: object) => object> = {
  Cluster: (spec) => makeCluster({ spec }).spec,
  Node: (spec) => makeNode({ spec }).spec,
  Service: (spec) => {
    const made = makeServiceSpec(spec);
    made.task_template.container_spec.pull_options = null; // no answer shows credentials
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

/** Returns the command that shows whether a change was made. */
export function commandFor(effect: Effect, method: string, { ref, spec }: Change): string {
  const kind = kindOf(method).toLowerCase();
  return effect === 'acts' || kind === 'cluster'
    ? 'swarm info'
    : `swarm ${kind} inspect ${shellQuote(spec?.name || (ref ?? ''))}`;
}
