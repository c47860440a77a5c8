/**
 * Authorizes the API calls of users whose role is below `admin` (the rules are in model/access/table.ts): checks the
 * role and the request, restricts the call's writes, and redacts the response.
 */
import { filterLazyList } from '../../../lib/listing.js';
import { splitFilters } from '../../../model/access/label-filter.js';
import { LogMasker } from '../../../model/access/log-masker.js';
import { runMaskedSearch } from '../../../model/access/masked-search.js';
import { checkRole } from '../../../model/access/roles.js';
import type { MethodsWithMinRole } from '../../../model/access/table.js';
import { CLUSTER_CALL_ROLES } from '../../../model/access/table.js';
import type { ClusterApi, ClusterMethod, StreamSink } from '../../../model/cluster-api.js';
import type { ListRequest } from '../../../proto/gen/swarm/v1/ListRequest.js';
import type { SearchLogsRequest } from '../../../proto/gen/swarm/v1/SearchLogsRequest.js';
import type { GrantHolder } from '../../../proto/rpc/caller.js';
import type { Store, StoreView } from '../../store/types.js';
import { RESPONSE_REDACTORS, type ResponseRedactor } from './redactors.js';
import { createRestrictedStore, REQUEST_CHECKS } from './restricted-store.js';
import { StackAuthorizer } from './stack-authorizer.js';

interface GuardedCall {
  name: ClusterMethod;
  /** The user who holds the caller's certificate or sign-in: name, role, and the stacks that the user may change. */
  holder: GrantHolder;
  request: object;
  /** Receives the messages of a streaming call. Undefined for a unary call. */
  sink: StreamSink<unknown> | undefined;
}

interface Options {
  store: Store;
  /** Resolves when this manager's copy of the cluster store has everything that is committed. */
  barrier: () => Promise<void>;
}

type LabelPredicate = (labels: Record<string, string>) => boolean;

type NonAdminCall = MethodsWithMinRole<'view' | 'deploy'>;
type ListCall = {
  [Name in NonAdminCall]: 'filters' extends keyof Parameters<ClusterApi[Name]>[0] ? Name : never;
}[NonAdminCall];
type ListResponse<Name extends ListCall> = Awaited<ReturnType<ClusterApi[Name]>>;

/**
 * Applies label filters to list responses for roles below `admin`. The filters run on the redacted labels, so that they
 * cannot reveal hidden values (model/access/label-filter.ts). The compiler requires a row for each call with filters.
 * The labels of nodes are not hidden.
 */
const LIST_FILTERS: {
  readonly [Name in Exclude<ListCall, 'listNodes'>]: (
    list: ListResponse<Name>,
    matches: LabelPredicate,
  ) => ListResponse<Name>;
} = {
  listServices: ({ services }, matches) => ({
    services: filterLazyList(services, (item) => matches(item.service.spec.labels)),
  }),
  listTasks: ({ tasks }, matches) => ({ tasks: filterLazyList(tasks, (item) => matches(item.service_labels)) }),
  listSecrets: ({ secrets }, matches) => ({ secrets: filterLazyList(secrets, (item) => matches(item.spec.labels)) }),
  listConfigs: ({ configs }, matches) => ({ configs: filterLazyList(configs, (item) => matches(item.spec.labels)) }),
  listNetworks: ({ networks }, matches) => ({
    networks: filterLazyList(networks, (item) => matches(item.spec.labels)),
  }),
};

type PerMethod<Row> = Partial<Record<ClusterMethod, Row>>;
const requestChecks = REQUEST_CHECKS as PerMethod<
  (request: object, authorizer: StackAuthorizer, view: StoreView) => void
>;
const redactors = RESPONSE_REDACTORS as PerMethod<ResponseRedactor<unknown>>;
const listFilters = LIST_FILTERS as PerMethod<(list: unknown, fits: LabelPredicate) => unknown>;

/**
 * Runs a call with the user's rights. `serve` must use the store that it is passed, which rejects forbidden writes. The
 * label filters of a list request are applied only after the redaction, so that they cannot reveal hidden values.
 * Throws ACCESS_REFUSED, STACK_REFUSED, or UNCONFINED (a spec would give its tasks access beyond what the role allows).
 */
export async function runGuardedCall(
  { store, barrier }: Options,
  { name, holder, request, sink }: GuardedCall,
  serve: (store: Store, request: object, sink: StreamSink<unknown> | undefined, stop?: AbortSignal) => Promise<unknown>,
): Promise<unknown> {
  checkRole(holder, CLUSTER_CALL_ROLES[name], `the call ${name.charAt(0).toUpperCase()}${name.slice(1)}`);
  const createAuthorizer = (): StackAuthorizer => new StackAuthorizer(store.view, holder);
  const logs = new LogMasker({
    findTask: (id) => store.view.tasks.get(id),
    findService: (service) => store.view.services.byName(service),
    maySeeValues: (service) => service !== undefined && createAuthorizer().owns(service.spec),
  });
  const redact = (value: unknown): unknown => redactors[name]?.(value, createAuthorizer(), store.view, logs);
  const check = requestChecks[name];
  if (check) {
    await barrier();
    check(request, createAuthorizer(), store.view);
  }
  const restrictedStore = createRestrictedStore(holder, store);
  const filter = listFilters[name];
  if (filter) {
    const { safe: safeFilters, matchesLabels } = splitFilters((request as ListRequest).filters);
    return filter(redact(await serve(restrictedStore, { ...request, filters: safeFilters }, undefined)), matchesLabels);
  }
  if (!sink) return redact(await serve(restrictedStore, request, undefined));
  const redactingSink: StreamSink<unknown> = {
    write: (message) => sink.write(redact(message)),
    onDrain: (next) => sink.onDrain(next),
  };
  if (name !== 'searchLogs') return serve(restrictedStore, request, redactingSink);
  return runMaskedSearch(logs, request as SearchLogsRequest, redactingSink, (...args) =>
    serve(restrictedStore, ...args),
  );
}
