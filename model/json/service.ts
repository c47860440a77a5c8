/** Converts services to the JSON of the Docker API. */
import { getDockerUpdateState } from '../service/canary.js';
import { toDockerSyntax } from '../service/label-settings.js';
import { isJob } from '../service/mode.js';
import type { Service, ServiceSpec } from '../../proto/types.js';
import type { ListedService } from '../cluster-api.js';
import { toDockerJson } from './docker-json.js';
import { toTemplateJson } from './task.js';
import { withDefaults } from './service-defaults.js';
import { NETWORKS_IN_TEMPLATE_SINCE } from './service-spec.js';

type Json = Record<string, unknown>;

interface ServiceJsonOptions {
  /** The client's minor API version, such as 44 for 1.44. */
  api: number;
  /** Whether to fill in defaults where the specification has no value. */
  insertDefaults?: boolean;
}

/** A service as the Docker API shows it. */
export function toServiceJson(service: Service, { api, insertDefaults = false }: ServiceJsonOptions): Json {
  const shown: Service = insertDefaults ? withDefaults(service) : service;
  const { spec, previous_spec: _, spec_version: _v, reapplied, endpoint, update_status: status, ...rest } = shown;
  // Third-party update tools compare Spec with PreviousSpec to see whether an update changed anything. So after an
  // update that changed nothing (`reapplied`), both are shown as equal.
  const previous = reapplied ? service.spec : service.previous_spec;
  // Clients parse each address. An empty address, which Docker shows for the host network, breaks Prometheus.
  const virtual_ips = endpoint?.virtual_ips.filter(({ addr }) => addr !== '') ?? [];
  const isJobAwaitingRun = isJob(spec) && !service.job_status;
  return {
    ...(toDockerJson({
      ...rest,
      update_status: status && {
        ...status,
        state: getDockerUpdateState(service),
        message: toDockerSyntax(status.message),
      },
    }) as Json),
    // Jobs that wait for their schedule also need a status: the docker command crashes without it.
    ...(isJobAwaitingRun && { JobStatus: { JobIteration: { Index: 0 }, LastExecution: '0001-01-01T00:00:00Z' } }),
    Spec: toSpecJson(spec, api),
    ...(previous && { PreviousSpec: toSpecJson(previous, api) }),
    Endpoint: {
      Spec: toDockerJson(service.spec.endpoint_spec ?? {}),
      ...(toDockerJson({ ports: endpoint?.ports ?? [], virtual_ips }) as Json),
    },
  };
}

/**
 * `networks_beside` says that an old client has put the networks at the top level instead of in the task template, and
 * expects to find them there.
 */
function toSpecJson({ task_template: template, mode, networks_beside, ...spec }: ServiceSpec, api: number): Json {
  const { Networks, ...rest } = toTemplateJson(template) as Json;
  const isInTemplate = !networks_beside || api >= NETWORKS_IN_TEMPLATE_SINCE;
  return {
    ...toDockerJson({ ...spec, mode: fillJobDefaults(mode) }),
    ...(networks_beside && { Networks }),
    TaskTemplate: { ...rest, ...(Networks !== undefined && isInTemplate && { Networks }), Runtime: 'container' },
  };
}

/** Fills in the numbers that a job leaves unset, since the docker command needs them to count progress. */
function fillJobDefaults(mode: ServiceSpec['mode']): ServiceSpec['mode'] {
  const { replicated_job: job } = mode;
  if (!job) return mode;
  const max_concurrent = job.max_concurrent || 1;
  return { replicated_job: { max_concurrent, total_completions: job.total_completions || max_concurrent } };
}

/**
 * Dashboards and scripts often list all services, of which few have changed. Stored objects are immutable, so their
 * JSON is cached.
 */
const jsonCache = new WeakMap<Service, { api: number; json: Json }>();

/** Returns a service as lists show it. `withStatus`: whether to add the counts of its tasks. */
export function toListedServiceJson(entry: ListedService, api: number, withStatus: boolean): Json {
  const { service, running_tasks: RunningTasks, desired_tasks: DesiredTasks, completed_tasks: CompletedTasks } = entry;
  const cached = jsonCache.get(service);
  const json = cached?.api === api ? cached.json : toServiceJson(service, { api });
  if (json !== cached?.json) jsonCache.set(service, { api, json });
  return withStatus ? { ...json, ServiceStatus: { RunningTasks, DesiredTasks, CompletedTasks } } : json;
}
