/** What agents are told about the lines that they keep. */
import { sameMessage } from '../../proto/objects.js';
import type { LogRules } from '../../proto/gen/swarm/v1/LogRules.js';
import type { StoreEvent, StoreView } from '../store/types.js';

/** `before`: the last result. A removed service stays in it while it has tasks, so that their last lines are not kept. */
export function logRules(view: StoreView, before: LogRules | undefined): LogRules {
  const cluster = view.cluster();
  const off = [...view.services.values()].filter(({ spec }) => spec.keep_logs_off).map(({ id }) => id);
  const isLeaving = (id: string): boolean => !view.services.get(id) && [...view.tasks.byService(id)].length > 0;
  return {
    retention: cluster?.spec.log_retention ?? null,
    unkept_service_ids: [...off, ...(before?.unkept_service_ids.filter(isLeaving) ?? [])],
    purges: cluster?.log_purges ?? [],
  };
}

export function changesLogRules(event: StoreEvent): boolean {
  if (event.kind === 'service' && event.action !== 'remove')
    return event.object.spec.keep_logs_off !== (event.action === 'update' && event.old.spec.keep_logs_off);
  if (event.kind !== 'cluster') return false;
  if (event.action !== 'update') return true;
  const { old, object } = event;
  return (
    !sameMessage(old.spec.log_retention, object.spec.log_retention) || !sameMessage(old.log_purges, object.log_purges)
  );
}
