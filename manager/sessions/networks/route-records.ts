/** Derives the records for the nodes' proxies (proto/route.proto) from stored objects. Pure. */
import { STACK_LABEL } from '../../../model/labels.js';
import { formerSite, siteInSecret } from '../../../model/route/former-certificate.js';
import { routesAt } from '../../../model/route/hosts.js';
import { formerPort, leadsToTasks } from '../../../model/route/ports.js';
import { acmeAccountOf, proxyImageOf } from '../../../model/route/settings.js';
import { canaryPercent } from '../../../model/service/canary.js';
import type { Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { isServing, PROXY, withoutPrefix, type ProjectedRecord } from './records.js';

export function proxyRecord(view: StoreView): ProjectedRecord {
  const cluster = view.cluster();
  const value = {
    key: 'proxy',
    image: proxyImageOf(cluster),
    trusted_networks: cluster?.spec.proxy?.trusted_networks ?? [],
    acme_thumbprint: acmeAccountOf(cluster, view.issuers.values())?.thumbprint ?? '',
  };
  return { group: PROXY, kind: 'proxies', value };
}

export function routeRecords(service: Service): ProjectedRecord[] {
  const { name, labels, routes, sticky } = service.spec;
  if (routes.length === 0) return [];
  const percent = canaryPercent(service);
  const share = percent === undefined ? {} : { canary_percent: percent };
  const stack = routes.some((route) => route.log_requests) ? (labels[STACK_LABEL] ?? '') : '';
  return [{ group: PROXY, kind: 'routes', value: { key: service.id, name, stack, routes, sticky, ...share } }];
}

export function targetRecords(task: Task, view: StoreView): ProjectedRecord[] {
  const spec = view.services.get(task.service_id)?.spec;
  if (!spec?.routes.some(leadsToTasks) || !isServing(task, view)) return [];
  const [address] =
    task.networks.find(({ network_id }) => view.networks.get(network_id)?.spec.ingress)?.addresses ?? [];
  if (address === undefined) return [];
  const { id: key, service_id, canary } = task;
  const value = { key, service_id, address: withoutPrefix(address), port: formerPort(task, spec) ?? 0, canary };
  return [{ group: PROXY, kind: 'targets', value }];
}

/** Whether proxies may have sent requests to the task. */
export const isRouted = (task: Task, view: StoreView): boolean =>
  task.route_ports.length > 0 || (view.services.get(task.service_id)?.spec.routes.some(leadsToTasks) ?? false);

export function certificateRecords(host: string, view: StoreView): ProjectedRecord[] {
  const [route] = routesAt(host, view.services);
  if (!route || route.tls === 'none') return [];
  const pem =
    route.tls === 'secret'
      ? siteInSecret(route.secret_id, view)?.pem
      : (issuedPem(host, view) ?? formerSite(host, view)?.pem);
  return pem === undefined ? [] : [{ group: PROXY, kind: 'certificates', value: { key: host, pem } }];
}

function issuedPem(host: string, view: StoreView): string | undefined {
  const issued = view.certificates.byHost(host)?.issued;
  return issued ? `${issued.chain.trimEnd()}\n${issued.key}` : undefined;
}
