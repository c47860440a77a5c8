/**
 * Authorizes the API calls of users whose role is below `admin` (the rules are in model/access/table.ts): checks the
 * role and the request, restricts the call's writes, and redacts the response.
 */
import { withoutAddresses } from '../../../model/access/hidden-targets.js';
import { splitFilters } from '../../../model/access/label-filter.js';
import { checkRole } from '../../../model/access/roles.js';
import { CLUSTER_CALLS } from '../../../model/access/table.js';
import type { ClusterMethod, Sink } from '../../../model/cluster-api.js';
import type { ListRequest } from '../../../proto/gen/swarm/v1/ListRequest.js';
import type { Holder } from '../../../proto/rpc/caller.js';
import type { Store, StoreView } from '../../store/types.js';
import { FILTERED, type Fits } from './filtered.js';
import { limitedTo, REQUEST_CHECKS } from './own-changes.js';
import { OwnStacks } from './own-stacks.js';
import { SHOWN } from './shown.js';

interface Asked {
  name: ClusterMethod;
  holder: Holder;
  request: object;
  /** Receives the messages of a streaming call. Undefined for a unary call. */
  sink: Sink<unknown> | undefined;
}

interface Options {
  store: Store;
  /** Resolves when this manager's store has everything that is committed. */
  barrier: () => Promise<void>;
}

type Rows<Row> = Partial<Record<ClusterMethod, Row>>;
const checks = REQUEST_CHECKS as Rows<(request: object, own: OwnStacks, view: StoreView) => void>;
const shown = SHOWN as Rows<(value: unknown, own: OwnStacks, view: StoreView) => unknown>;
const filtered = FILTERED as Rows<(list: unknown, fits: Fits) => unknown>;

/**
 * Runs a call with the rights of the grant's holder. `serve` must use the store that it is passed, which rejects
 * forbidden writes. Throws ACCESS_REFUSED, STACK_REFUSED, UNCONFINED.
 */
export async function guarded(
  { store, barrier }: Options,
  { name, holder, request, sink }: Asked,
  serve: (store: Store, request: object, sink: Sink<unknown> | undefined) => Promise<unknown>,
): Promise<unknown> {
  checkRole(holder, CLUSTER_CALLS[name], `the call ${name.charAt(0).toUpperCase()}${name.slice(1)}`);
  const own = (): OwnStacks => new OwnStacks(store.view, holder);
  const show = (value: unknown): unknown => shown[name]?.(value, own(), store.view);
  const check = checks[name];
  if (check) {
    await barrier();
    check(request, own(), store.view);
  }
  const limited = limitedTo(holder, store);
  const hideAddresses = (error: unknown): never => {
    if ((name === 'listBackups' || name === 'listBackupSets') && error instanceof Error)
      error.message = withoutAddresses(error.message, store.view.backupTargets.values());
    throw error;
  };
  const filter = filtered[name];
  if (filter) {
    const { open, fits } = splitFilters((request as ListRequest).filters);
    return filter(show(await serve(limited, { ...request, filters: open }, undefined)), fits);
  }
  if (!sink) return show(await serve(limited, request, undefined).catch(hideAddresses));
  return serve(limited, request, {
    write: (message) => sink.write(show(message)),
    onDrain: (next) => sink.onDrain(next),
  });
}
