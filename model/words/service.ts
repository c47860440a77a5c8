/**
 * Formats a ServiceSpec with the keys and units of a stack file, so that plans and the timeline can show differences.
 * This is the inverse of stackfiles/convert/.
 *
 * `message({…})` maps each field to a formatter, and `at(key, formatter)` gives the field its key in a stack file. The
 * other combinators are in formatters.ts.
 */
import { formatSize } from '../../lib/units.js';
import { formatQuorum } from '../disruption/members.js';
import { PRE_DEPLOY_LABEL, STACK_IMAGE_LABEL, STACK_LABEL } from '../labels.js';
import type { BackupPolicy } from '../../proto/gen/swarm/v1/BackupPolicy.js';
import type { NetworkAttachmentConfig } from '../../proto/gen/swarm/v1/NetworkAttachmentConfig.js';
import type { Placement } from '../../proto/gen/swarm/v1/Placement.js';
import type { PortConfig } from '../../proto/gen/swarm/v1/PortConfig.js';
import type { ResourceRequirements } from '../../proto/gen/swarm/v1/ResourceRequirements.js';
import type { Resources } from '../../proto/gen/swarm/v1/Resources.js';
import type { ServiceDependency } from '../../proto/gen/swarm/v1/ServiceDependency.js';
import type { ServiceMode } from '../../proto/gen/swarm/v1/ServiceMode.js';
import type { UpdateConfig } from '../../proto/gen/swarm/v1/UpdateConfig.js';
import type { VolumePolicy } from '../../proto/gen/swarm/v1/VolumePolicy.js';
import type { Canary, Route, ServiceSpec, TaskSpec, StackBackupPolicy } from '../../proto/types.js';
import { routeKey } from '../route/hosts.js';
import { formatRoute } from '../route/syntax.js';
import { container, driver } from './container.js';
import {
  always,
  alwaysDuration,
  at,
  cpus,
  duration,
  hidden,
  inline,
  list,
  mapping,
  message,
  named,
  percent,
  said,
  size,
  under,
  withDefault,
  word,
  type Row,
} from './rows.js';

export const FORCED_RESTARTS_KEY = 'forced restarts';

const amounts = message<Resources>({ nano_cpus: at('cpus', cpus), memory_bytes: at('memory', size) });

const resources: Row<ResourceRequirements> = (all) =>
  message<ResourceRequirements>({
    limits: at('deploy.resources.limits', amounts),
    reservations: at('deploy.resources.reservations', amounts),
    swap_bytes: at('memswap_limit', (swap) =>
      said(swap < 0 ? '-1' : formatSize(swap + (all.limits?.memory_bytes ?? 0))),
    ),
    memory_swappiness: at('mem_swappiness', always),
  })(all);

const placement = message<Placement>({
  constraints: at('deploy.placement.constraints'),
  preferences: at(
    'deploy.placement.preferences',
    list(({ spread }) => inline({ spread: spread?.spread_descriptor })),
  ),
  max_replicas: at('deploy.placement.max_replicas_per_node'),
  platforms: at(
    'platform',
    list(({ os, architecture }) => inline(`${os}/${architecture}`)),
  ),
});

const attachment = message<NetworkAttachmentConfig>({ target: hidden, driver_opts: at('driver_opts', mapping()) });
const networks: Row<readonly NetworkAttachmentConfig[]> = (all) => [
  ...list(inline)(all.map(({ target }) => target)),
  ...named(({ target }) => target, attachment)(all),
];

export const task = message<TaskSpec>({
  container_spec: container,
  ready: at(
    'x-ready',
    message({
      interval: at('interval', duration),
      timeout: at('timeout', duration),
      start_period: at('start_period', duration),
    }),
  ),
  networks: at('networks', networks),
  network_owner: at('network_mode', (name) => (name === '' ? [] : said(`service:${name}`))),
  log_driver: at('logging', driver('options')),
  resources,
  restart_policy: at(
    'deploy.restart_policy',
    message({
      condition: at('condition', word),
      delay: at('delay', alwaysDuration),
      window: at('window', alwaysDuration),
    }),
  ),
  placement,
  force_update: at(FORCED_RESTARTS_KEY),
});

const modeNamed = (name: string) => under(['mode'], said(name));
const mode = message<ServiceMode>({
  replicated: message({ replicas: at('replicas', always) }),
  global: () => modeNamed('global'),
  replicated_job: (job) => [
    ...modeNamed('replicated-job'),
    ...message<typeof job>({ total_completions: at('replicas') })(job),
  ],
  global_job: () => modeNamed('global-job'),
});

const rollout = message<UpdateConfig>({
  parallelism: at('parallelism', withDefault(1, always)),
  delay: at('delay', duration),
  failure_action: at('failure_action', withDefault('pause', word)),
  monitor: at('monitor', duration),
  order: at('order', withDefault('stop_first', word)),
  order_unset: hidden,
});

/** Returns the port in Compose's short syntax, followed by the options that only the long syntax has. */
function port({ host_ip, published_port, target_port, protocol, publish_mode, ...rest }: PortConfig): string {
  const address = host_ip.includes(':') ? `[${host_ip}]` : host_ip;
  const numbers = `${address && `${address}:`}${published_port || ''}:${target_port}`.replace(/^:/, '');
  const more = inline({ mode: publish_mode === 'ingress' ? '' : publish_mode, ...rest });
  return `${numbers}${protocol === 'tcp' ? '' : `/${protocol}`}${more === '{}' ? '' : ` ${more}`}`;
}

const CONDITIONS = {
  started: 'service_started',
  healthy: 'service_healthy',
  completed: 'service_completed_successfully',
};
const dependency = message<ServiceDependency>({
  service: hidden,
  condition: (condition) => said(CONDITIONS[condition]),
  required: at('required', withDefault(true, always)),
});

const backup = message<BackupPolicy>({
  target: at('to'),
  max_pause: at('max_pause', duration),
  max_log_size: at('max_log_size', size),
  timeout: at('timeout', duration),
});
const stackBackup = message<StackBackupPolicy>({
  target: at('to'),
  schedule: at('schedule', (times) => always(times || '@never')),
  max_pause: at('max_pause', duration),
  timeout: at('timeout', duration),
});
const policy = message<VolumePolicy>({
  source: hidden,
  on_loss: at('x-on-loss', withDefault('inherit', word)),
  backup: at('x-backup', backup),
  shared_by_tasks: at('x-shared'),
  standby: at('x-standby'),
});

const canary = message<Canary>({
  tasks: at('tasks', (tasks) => always(tasks || 'all')),
  traffic: at('traffic', (share) => said(`${share}%`)),
  promote_after: at('promote', (after) => (after === 0 ? said('manual') : duration(after))),
});

const route: Row<Route> = (one) => {
  const text = `${formatRoute(one)}${one.from_label ? ' (by the label)' : ''}`;
  const ids = [one.secret_id, one.users?.secret_id].filter(Boolean).join(' and ');
  return [{ path: [], text, exact: `${text} (id of the secret ${ids})` }];
};

/** Formats all fields except the name and the task template. */
export const service = message<ServiceSpec>({
  name: hidden,
  task_template: hidden,
  mode: at('deploy', mode),
  endpoint_spec: message({
    ports: at('ports', list(port)),
    mode: at('deploy.endpoint_mode', withDefault('vip', word)),
  }),
  depends_on: at(
    'depends_on',
    named(({ service }) => service, dependency),
  ),
  labels: at('deploy.labels', mapping(STACK_LABEL, STACK_IMAGE_LABEL, PRE_DEPLOY_LABEL)),
  update_config: at('deploy.update_config', rollout),
  rollback_config: at('deploy.rollback_config', rollout),
  rebalance: at(
    'deploy.x-rebalance',
    withDefault('rebalance_off', (when) => word(when.replace('rebalance_', ''))),
  ),
  schedule: at('deploy.x-schedule'),
  auto_update: at('deploy.x-auto-update'),
  autoscale: at('deploy.x-autoscale', message({ min: at('min', always), cpu_percent: at('cpu', percent) })),
  canary: at('deploy.x-canary', canary),
  quorum: at('deploy.x-quorum', (quorum) => (formatQuorum(quorum) === '' ? [] : said(formatQuorum(quorum)))),
  sticky: at('deploy.x-sticky'),
  keep_logs_off: at('deploy.x-keep-logs', (isOff) => (isOff ? said('false') : [])),
  stack_backup: at('x-backup', stackBackup),
  environment_recipe: hidden, // it would repeat each change of `environment`
  routes: at('deploy.x-route', named(routeKey, route)),
  volumes: at(
    'volumes',
    named(({ source }) => source, policy),
  ),
});
