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
  isSameMessage,
} from '../proto/objects.js';
import type { CallEffect } from '../proto/rpc/policy.js';

/** The common fields of requests that change an object. */
export interface ChangeRequest {
  ref?: string;
  version?: number;
  spec?: { name?: string };
}

export interface StoredObjectState {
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
export type ChangeOutcome = 'made' | 'missing' | 'pending' | 'unclear';

/**
 * `effect` says whether the request creates, updates or removes its object. `current` is undefined if the object does
 * not exist. `isApplied` returns whether the object reflects the change.
 */
export function inferChangeOutcome(
  effect: Exclude<CallEffect, 'reads' | 'acts'>,
  request: ChangeRequest,
  current: StoredObjectState | undefined,
  isApplied: (current: StoredObjectState) => boolean,
): ChangeOutcome {
  switch (effect) {
    case 'creates':
      // The lookup by name may also have matched a prefix of another object's id.
      if (!current || current.spec?.name !== request.spec?.name) return 'missing';
      return isApplied(current) ? 'made' : 'unclear';
    case 'updates':
      if (!current || current.version?.index === request.version) return 'missing';
      return isApplied(current) ? 'made' : 'unclear';
    case 'removes':
      if (!current) return 'made';
      return current.id === request.ref ? 'missing' : 'pending'; // the name may belong to another object by now
  }
}

/** Returns "Service" for "UpdateService". */
export const getObjectKind = (method: string): string => method.replace(/^[A-Z][a-z]+/, '');

/** For each kind of object: converts a specification into the form in which it is compared. */
const SPEC_NORMALIZERS: Record<string, (spec: object) => object> = {
  Cluster: (spec) => makeCluster({ spec }).spec,
  Node: (spec) => makeNode({ spec }).spec,
  Service: (spec) => {
    const normalized = makeServiceSpec(spec);
    normalized.task_template.container_spec.pull_options = null; // responses never contain credentials
    return normalized;
  },
  Network: (spec) => makeNetwork({ spec }).spec,
  Secret: (spec) => makeSecret({ spec }).spec,
  Config: (spec) => makeConfig({ spec }).spec,
};

export function isSameSpec(method: string, a: object | null | undefined, b: object | null | undefined): boolean {
  const normalize = SPEC_NORMALIZERS[getObjectKind(method)];
  return Boolean(normalize && a && b) && isSameMessage(normalize?.(a ?? {}), normalize?.(b ?? {}));
}

/**
 * Returns the command with which the user can check whether a change was applied. The effect 'acts' stands for a
 * request that is no plain creation, update or removal of one object.
 */
export function getCheckCommand(effect: CallEffect, method: string, { ref, spec }: ChangeRequest): string {
  const kind = getObjectKind(method).toLowerCase();
  return effect === 'acts' || kind === 'cluster'
    ? 'swarm info'
    : `swarm ${kind} inspect ${shellQuote(spec?.name || (ref ?? ''))}`;
}
