/**
 * Gives a running service a route, in an update that pauses. Its old task must get the requests. Nothing writes to an
 * outdated task, so only the change of the service can tell the proxies of it.
 */
import type { Manager } from '../../../manager/manager.js';
import type { Surroundings } from '../surroundings.js';
import { ask } from './ask.js';
import { MISSING, SITE } from './specs.js';
import { updates } from './workload.js';

/** With a published port, its task is in the ingress network before it has a route. */
export function createSite({ api }: Manager, around: Surroundings): void {
  const spec = {
    name: SITE,
    mode: { replicated: { replicas: 1 } },
    task_template: { container_spec: { image: 'good:1' } },
    endpoint_spec: { ports: [{ target_port: 80 }] },
    update_config: { parallelism: 1, order: 'start_first' as const, failure_action: 'pause' as const },
  };
  ask(around, `create ${SITE}`, (call) => api.createService({ spec }, call));
}

export function routeSite({ api, metricsSource }: Manager, around: Surroundings): void {
  const found = [...metricsSource.store.view.services.values()].find(({ spec }) => spec.name === SITE);
  if (!found) return; // it was refused
  const { id, version, spec: old } = found;
  const container_spec = { ...old.task_template.container_spec, image: MISSING };
  const routes = [{ host: 'site.example.com', port: 80, tls: 'none' as const }];
  const spec = { ...old, routes, task_template: { ...old.task_template, container_spec } };
  const request = updates.canonical({ ref: id, version: version.index, spec });
  ask(around, `route ${SITE}`, (call) => api.updateService(request, call));
}
