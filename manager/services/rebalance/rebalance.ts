import { formatRfc3339, type Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { runInSlices } from '../../../lib/slices.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { ServiceDowntime } from '../../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { RebalanceRequest } from '../../../proto/gen/swarm/v1/RebalanceRequest.js';
import type { RebalanceResponse } from '../../../proto/gen/swarm/v1/RebalanceResponse.js';
import type { TaskMove } from '../../../proto/gen/swarm/v1/TaskMove.js';
import type { Service } from '../../../proto/types.js';
import { commitBatches } from '../../loops/commit-batches.js';
import { completeDowntimes, predictDowntime } from '../../rules/disruption/downtime.js';
import { resolveService } from '../../rules/objects/resolve.js';
import type { Store, StoreChange, StoreView } from '../../store/types.js';
import { planRebalanceMoves } from './plan.js';

interface Options {
  store: Store;
  clock: Clock;
}

/**
 * Serves the call that rebalances tasks across the nodes. It records a request to move (`Task.relocation`) in each
 * chosen task, or with `plan_only` just returns the moves. The orchestrator then moves a few tasks at a time,
 * start-first or stop-first as in the service's updates. A task that no longer fits its new node when its turn comes
 * stays where it is. Throws NOT_FOUND, AMBIGUOUS and NOT_REPLICATED for the references in `request.services`.
 */
export async function rebalance(options: Options, request: RebalanceRequest): Promise<RebalanceResponse> {
  const { view } = options.store;
  const moves = await runInSlices(planRebalanceMoves(view, selectServices(view, request.services)), options.clock);
  const downtimes = predictMoveDowntimes(view, moves);
  return { moves: request.plan_only ? moves : await requestTaskMoves(options, moves), downtimes };
}

/** Includes the services that share the network namespace of a moved task (its pod members). */
function predictMoveDowntimes(view: StoreView, moves: readonly TaskMove[]): ServiceDowntime[] {
  const downtimes = [...Map.groupBy(moves, ({ service_id }) => service_id)].flatMap(([id, serviceMoves]) => {
    const service = view.services.get(id);
    const tasks = serviceMoves.flatMap(({ task_id }) => view.tasks.get(task_id) ?? []);
    return service ? predictDowntime(view, service, 'move', tasks) : [];
  });
  return completeDowntimes(view, downtimes);
}

/** Returns the moves that were stored. Skips tasks that have begun to stop or to move since the plan was made. */
export async function requestTaskMoves<Move extends Pick<TaskMove, 'task_id' | 'to_node_id'>>(
  { store, clock }: Options,
  moves: readonly Move[],
  reason = 'rebalance',
): Promise<Move[]> {
  const skipped = new Set<Move>();
  await commitBatches(store, moves, (view, batch) =>
    batch.flatMap((move): StoreChange[] => {
      const task = view.tasks.get(move.task_id);
      if (!task || !isDesiredToRun(task) || task.relocation) {
        skipped.add(move);
        return [];
      }
      const relocation = { reason, requested_at: formatRfc3339(clock.now()), node_id: move.to_node_id };
      return [{ action: 'update', kind: 'task', object: { ...task, relocation } }];
    }),
  );
  return moves.filter((move) => !skipped.has(move));
}

function selectServices(view: StoreView, refs: readonly string[]): Service[] {
  if (refs.length === 0) return sortServicesByName([...view.services.values()].filter(isReplicated));
  const services = new Set(refs.map((ref) => resolveService(view, ref)));
  for (const service of services) {
    if (!isReplicated(service)) throw swarmError('NOT_REPLICATED', { name: service.spec.name });
  }
  return sortServicesByName([...services]);
}

export const isReplicated = (service: Service): boolean => Boolean(service.spec.mode.replicated);

export function sortServicesByName(services: Service[]): Service[] {
  return services.sort((a, b) => (a.spec.name < b.spec.name ? -1 : 1));
}
