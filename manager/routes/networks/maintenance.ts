/**
 * Puts HTTP host names behind a maintenance page, and takes them out again. The setting is stored in the cluster
 * object, and reaches the proxies with their route records.
 */
import { formatRfc3339, type Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { suggestWord } from '../../../lib/suggestion.js';
import { listHostRoutes, getServedRoutes } from '../../../model/route/hosts.js';
import type { Maintenance } from '../../../proto/gen/swarm/v1/Maintenance.js';
import type { SetMaintenanceRequest } from '../../../proto/gen/swarm/v1/SetMaintenanceRequest.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Store, StoreView } from '../../store/types.js';

/** Throws MISSING_FIELD, HOST_NOT_ROUTED, LIMIT_REACHED. */
export async function setMaintenance(
  { store, clock }: { store: Store; clock: Clock },
  { hosts, on, page }: SetMaintenanceRequest,
): Promise<void> {
  if (hosts.length === 0) throw swarmError('MISSING_FIELD', { field: 'hosts', expected: 'the hosts of routes' });
  checkSize('a maintenance page', Buffer.byteLength(page), limits.maintenance_page_bytes_max);
  await store.update((view) => {
    const cluster = view.cluster();
    if (!cluster) return [];
    const byHost = new Map(cluster.maintenance.map((entry) => [entry.host, entry]));
    for (const host of new Set(hosts)) {
      const before = byHost.get(host);
      if (!before) checkRouted(host, view);
      if (on) byHost.set(host, { host, page, since: before?.since ?? formatRfc3339(clock.now()) });
      else byHost.delete(host);
    }
    const maintenance = [...byHost.values()].sort((a, b) => (a.host < b.host ? -1 : 1));
    checkSize('all maintenance pages', sumBytes(maintenance), limits.maintenance_bytes_max);
    if (isSameMessage(maintenance, cluster.maintenance)) return [];
    return [{ action: 'update', kind: 'cluster', object: { ...cluster, maintenance } }];
  });
}

function checkRouted(host: string, { services }: StoreView): void {
  if (listHostRoutes(host, services).length > 0) return;
  const routedHosts = [...services.values()].flatMap((service) => getServedRoutes(service).map((route) => route.host));
  throw swarmError('HOST_NOT_ROUTED', { host }, { suggestion: suggestWord(host, routedHosts) });
}

const sumBytes = (entries: readonly Maintenance[]): number =>
  entries.reduce((sum, { host, page, since }) => sum + Buffer.byteLength(host + page + since), 0);

function checkSize(what: string, bytes: number, limit: number): void {
  if (bytes > limit) throw swarmError('LIMIT_REACHED', { what: `the number of bytes in ${what}`, limit });
}
