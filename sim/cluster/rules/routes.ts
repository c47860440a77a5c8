/** What proxies must have been sent, derived from the store without the managers' projection. */
import type { Commit, StoreView } from '../../../manager/store/types.js';
import { getServedRoutes } from '../../../model/route/hosts.js';
import { leadsToTasks } from '../../../model/route/ports.js';
import { rule } from '../../context.js';
import type { Host } from '../host/host.js';
import { plain } from './addresses.js';

export function checkClaims({ events }: Commit, view: StoreView): void {
  if (!events.some(({ kind }) => kind === 'service')) return;
  const owners = new Map<string, string>();
  for (const service of view.services.values()) {
    const { spec } = service;
    for (const { host, path } of getServedRoutes(service)) {
      const other = owners.get(host + path);
      rule(!other, 'no route twice', () => `${host}${path} leads to ${String(other)} and to ${spec.name}`);
      owners.set(host + path, spec.name);
    }
  }
}

/** Holds once no task starts or stops any more. */
export function checkRoutes({ id: nodeId, daemon }: Host, view: StoreView): void {
  const routed = [...view.services.values()].map((service) => ({ id: service.id, served: getServedRoutes(service) }));
  const wanted = routed.flatMap(({ id, served }) => [
    ...served.map(({ host, path }) => `${host}${path} to ${id}`),
    ...[...(served.some(leadsToTasks) ? view.tasks.byService(id) : [])]
      .filter(({ status, desired_state }) => status.state === 'running' && desired_state === 'running')
      .map(({ networks }) => `${id} at ${plain(networks.at(-1)?.addresses[0] ?? 'no address')}`),
  ]);
  const { routes, targets } = daemon?.inbox ?? {};
  const has = [
    ...[...(routes?.values() ?? [])].flatMap(({ key, routes: all }) =>
      all.map((one) => `${one.host}${one.path} to ${key}`),
    ),
    ...[...(targets?.values() ?? [])].map(({ service_id, address }) => `${service_id} at ${address}`),
  ];
  const [a, b] = [has, wanted].map((lines) => lines.sort().join('; '));
  rule(a === b, 'routes as stored', () => `${nodeId} has [${String(a)}], not [${String(b)}]`);
}
