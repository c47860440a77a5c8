import type { ClusterCall } from '../../model/cluster-api.js';
import { findCallerRejection, type CallerAudience } from '../rules/objects/callers.js';
import type { Store } from '../store/types.js';

export interface AuthorizeOptions {
  store: Store;
  /** The read barrier: resolves when this manager's store has applied everything that is committed. */
  barrier: () => Promise<void>;
}

/**
 * Waits for the read barrier, unless `wait` skips it. Then throws if the caller is not in `audience`. The audience
 * `readers` includes, besides the audience `managers`, the nodes whose labels allow them to read the cluster's state.
 */
export async function syncAndAuthorize(
  options: AuthorizeOptions,
  { caller }: ClusterCall,
  audience: CallerAudience,
  wait = options.barrier,
): Promise<void> {
  await wait();
  const refusal = findCallerRejection(options.store.view, caller, audience);
  if (refusal) throw refusal;
}
