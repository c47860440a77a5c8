import type { Endpoint, EndpointSpec, Service, ServiceSpec } from '../../proto/types.js';
import { makeEndpointSpec, makePlacement, makeRequirements, makeRestartPolicy } from '../../proto/blank.js';
import {
  DEFAULT_MONITOR_NANOS,
  DEFAULT_RESTART_DELAY_NANOS,
  DEFAULT_STOP_GRACE_NANOS,
  createDefaultUpdateConfig,
} from '../service/defaults.js';

/** A service as `service inspect` shows it. */
export interface ServiceWithDefaults extends Service {
  endpoint: Endpoint & { spec: EndpointSpec };
}

/**
 * Returns the service with its endpoint and all defaults, as `docker service inspect` shows it (insertDefaults of the
 * Engine API). Scripts read `.Spec.UpdateConfig.Parallelism` and `.Endpoint.Ports` of any service. This is only for
 * display: the stored service stays as it is.
 */
export function withDefaults(service: Service): ServiceWithDefaults {
  const { previous_spec: previous } = service;
  const spec = fillSpecDefaults(service.spec);
  const { endpoint_spec: endpoint } = spec;
  return {
    ...service,
    spec,
    previous_spec: previous && fillSpecDefaults(previous),
    endpoint: {
      spec: endpoint,
      ports: service.endpoint?.ports ?? endpoint.ports,
      virtual_ips: service.endpoint?.virtual_ips ?? [],
    },
  };
}

function fillSpecDefaults(spec: ServiceSpec): ServiceSpec & { endpoint_spec: EndpointSpec } {
  const { task_template: task, update_config: update, rollback_config: rollback } = spec;
  const fillRolloutDefaults = (config: typeof update) =>
    config ? { ...config, monitor: config.monitor || DEFAULT_MONITOR_NANOS } : createDefaultUpdateConfig();
  return {
    ...spec,
    task_template: {
      ...task,
      container_spec: { stop_grace_period: DEFAULT_STOP_GRACE_NANOS, ...task.container_spec },
      // Format templates read fields of these objects, and Go templates fail if the object is missing.
      resources: task.resources ?? makeRequirements(),
      placement: task.placement ?? makePlacement(),
      restart_policy: { delay: DEFAULT_RESTART_DELAY_NANOS, ...(task.restart_policy ?? makeRestartPolicy()) },
    },
    update_config: fillRolloutDefaults(update),
    rollback_config: fillRolloutDefaults(rollback),
    endpoint_spec: spec.endpoint_spec ?? makeEndpointSpec(),
  };
}
