/**
 * Authorizes callers against the current state of the store. proto/rpc/policy.ts has already checked their
 * certificates, but a certificate may still name a role that the node has lost.
 */
import { swarmError, type SwarmError } from '../../../lib/errors.js';
import type { Call } from '../../../model/cluster-api.js';
import { isReader } from '../../../model/node/readers.js';
import type { Caller } from '../../../proto/rpc/caller.js';
import type { Store, StoreView } from '../../store/types.js';
import { roleOf } from './role.js';

/** Who may make a call besides this host's users: only other managers, or also the workers with read access. */
export type Audience = 'managers' | 'readers';

/**
 * Returns an error if the caller is not in the audience, and undefined if it is. A manager calls on behalf of its
 * users.
 */
export function whyRefused(view: StoreView, caller: Caller, audience: Audience): SwarmError | undefined {
  if (caller.kind !== 'node') return undefined;
  const { nodeId: id } = caller;
  const node = view.nodes.get(id);
  if (!node) return swarmError('NODE_REMOVED', { id });
  if (roleOf(node) === 'manager' || (audience === 'readers' && isReader(node))) return undefined;
  return swarmError('ROLE_REFUSED', { method: 'Control', needed_role: 'manager', id, role: 'worker' });
}

/**
 * Serves a stream until `serve` ends. If the caller loses read access first, aborts the stream and rejects with the
 * reason.
 */
export async function whileAllowed(
  store: Store,
  { caller, signal }: Call,
  serve: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  if (caller.kind !== 'node') return serve(signal);
  const refused = new AbortController();
  const check = (): void => {
    const why = whyRefused(store.view, caller, 'readers');
    if (why) refused.abort(why);
  };
  const unwatch = store.watch(check);
  check();
  try {
    await serve(AbortSignal.any([signal, refused.signal]));
  } catch (error) {
    if (!refused.signal.aborted) throw error;
  } finally {
    unwatch();
  }
  refused.signal.throwIfAborted();
}
