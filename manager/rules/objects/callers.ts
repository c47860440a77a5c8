/**
 * Authorizes callers against the current state of the store. proto/rpc/policy.ts has already checked their
 * certificates, but a certificate may still name a role that the node has lost.
 */
import { swarmError, type SwarmError } from '../../../lib/errors.js';
import type { ClusterCall } from '../../../model/cluster-api.js';
import { isReaderNode } from '../../../model/node/readers.js';
import type { Caller } from '../../../proto/rpc/caller.js';
import type { Store, StoreView } from '../../store/types.js';
import { getEffectiveRole } from './role.js';

/**
 * Who may make a call besides this host's users: only other managers, or also the workers that may read the cluster's
 * state ("readers").
 */
export type CallerAudience = 'managers' | 'readers';

/**
 * Returns an error if the caller is not in the audience, and undefined if it is. Only callers that are nodes are
 * checked here. A manager calls on behalf of its users.
 */
export function findCallerRejection(view: StoreView, caller: Caller, audience: CallerAudience): SwarmError | undefined {
  if (caller.kind !== 'node') return undefined;
  const { nodeId: id } = caller;
  const node = view.nodes.get(id);
  if (!node) return swarmError('NODE_REMOVED', { id });
  if (getEffectiveRole(node) === 'manager' || (audience === 'readers' && isReaderNode(node))) return undefined;
  return swarmError('ROLE_REFUSED', { method: 'Control', needed_role: 'manager', id, role: 'worker' });
}

/**
 * Serves a stream until `serve` ends. If the caller loses read access first, aborts the stream and rejects with the
 * reason.
 */
export async function serveWhileAuthorized(
  store: Store,
  { caller, signal }: ClusterCall,
  serve: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  if (caller.kind !== 'node') return serve(signal);
  const revocation = new AbortController();
  const check = (): void => {
    const rejection = findCallerRejection(store.view, caller, 'readers');
    if (rejection) revocation.abort(rejection);
  };
  const unwatch = store.watch(check);
  check();
  try {
    await serve(AbortSignal.any([signal, revocation.signal]));
  } catch (error) {
    if (!revocation.signal.aborted) throw error;
  } finally {
    unwatch();
  }
  revocation.signal.throwIfAborted();
}
