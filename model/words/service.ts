/**
 * Formats a ServiceSpec as a flat list of settings with the keys and units of a stack file, so that a deploy's dry run
 * and the event history can show differences. Keys that begin with `x-` are this project's extensions of the Compose
 * format.
 *
 * The file is a table, built from these combinators:
 * - `message({…})` maps each field of a protobuf message to a formatter.
 * - `at(key, formatter)` gives the field its key in a stack file.
 * - `always` shows even a zero value, and `hidden` shows nothing.
 * - `named` shows each list item under its own name.
 * - `mapping` shows a map without the given keys.
 */
import { formatSize } from '../../lib/units.js';
import { formatQuorum } from '../disruption/members.js';
import { DERIVED_LABELS_LABEL, PRE_DEPLOY_LABEL, STACK_IMAGE_LABEL, STACK_LABEL } from '../labels.js';
import type { BackupPolicy } from '../../proto/gen/swarm/v1/BackupPolicy.js';
import type { NetworkAttachmentConfig } from '../../proto/gen/swarm/v1/NetworkAttachmentConfig.js';
import type { Placement } from '../../proto/gen/swarm/v1/Placement.js';
import type { ResourceRequirements } from '../../proto/gen/swarm/v1/ResourceRequirements.js';
import type { Resources } from '../../proto/gen/swarm/v1/Resources.js';
import type { ServiceDependency } from '../../proto/gen/swarm/v1/ServiceDependency.js';
import type { ServiceMode } from '../../proto/gen/swarm/v1/ServiceMode.js';
import type { UpdateConfig } from '../../proto/gen/swarm/v1/UpdateConfig.js';
import type { VolumePolicy } from '../../proto/gen/swarm/v1/VolumePolicy.js';
import type { Canary, Route, ServiceSpec, TaskSpec, StackBackupPolicy } from '../../proto/types.js';
import { getRouteKey } from '../route/hosts.js';
import { formatRoute } from '../route/syntax.js';
import { containerFormat, createDriverFormat } from './container.js';
import {
  always,
  alwaysDuration,
  at,
  cpus,
  duration,
  hidden,
  formatInline,
  list,
  mapping,
  message,
  named,
  percent,
  toSetting,
  size,
  prefixPaths,
  withDefault,
  enumValue,
  type SettingFormatter,
} from './formatters.js';
import { formatPorts } from './ports.js';

export const FORCED_RESTARTS_KEY = 'forced restarts';

const amountsFormat = message<Resources>({ nano_cpus: at('cpus', cpus), memory_bytes: at('memory', size) });

const resourcesFormat: SettingFormatter<ResourceRequirements> = (requirements) =>
  message<ResourceRequirements>({
    limits: at('deploy.resources.limits', amountsFormat),
    reservations: at('deploy.resources.reservations', amountsFormat),
    swap_bytes: at('memswap_limit', (swap) =>
      toSetting(swap < 0 ? '-1' : formatSize(swap + (requirements.limits?.memory_bytes ?? 0))),
    ),
    memory_swappiness: at('mem_swappiness', always),
  })(requirements);

const placementFormat = message<Placement>({
  constraints: at('deploy.placement.constraints'),
  preferences: at(
    'deploy.placement.preferences',
    list(({ spread }) => formatInline({ spread: spread?.spread_descriptor })),
  ),
  max_replicas: at('deploy.placement.max_replicas_per_node'),
  platforms: at(
    'platform',
    list(({ os, architecture }) => formatInline(`${os}/${architecture}`)),
  ),
});

const attachmentFormat = message<NetworkAttachmentConfig>({
  target: hidden,
  driver_opts: at('driver_opts', mapping()),
});
const networksFormat: SettingFormatter<readonly NetworkAttachmentConfig[]> = (attachments) => [
  ...list(formatInline)(attachments.map(({ target }) => target)),
  ...named(({ target }) => target, attachmentFormat)(attachments),
];

export const taskFormat = message<TaskSpec>({
  container_spec: containerFormat,
  ready: at(
    'x-ready',
    message({
      interval: at('interval', duration),
      timeout: at('timeout', duration),
      start_period: at('start_period', duration),
    }),
  ),
  networks: at('networks', networksFormat),
  network_owner: at('network_mode', (name) => (name === '' ? [] : toSetting(`service:${name}`))),
  log_driver: at('logging', createDriverFormat('options')),
  resources: resourcesFormat,
  restart_policy: at(
    'deploy.restart_policy',
    message({
      condition: at('condition', enumValue),
      delay: at('delay', alwaysDuration),
      window: at('window', alwaysDuration),
    }),
  ),
  placement: placementFormat,
  force_update: at(FORCED_RESTARTS_KEY),
});

const toModeSetting = (name: string) => prefixPaths(['mode'], toSetting(name));
const modeFormat = message<ServiceMode>({
  replicated: message({ replicas: at('replicas', always) }),
  global: () => toModeSetting('global'),
  replicated_job: (job) => [
    ...toModeSetting('replicated-job'),
    ...message<typeof job>({ total_completions: at('replicas') })(job),
  ],
  global_job: () => toModeSetting('global-job'),
});

const updateConfigFormat = message<UpdateConfig>({
  parallelism: at('parallelism', withDefault(1, always)),
  delay: at('delay', duration),
  failure_action: at('failure_action', withDefault('pause', enumValue)),
  monitor: at('monitor', duration),
  order: at('order', withDefault('stop_first', enumValue)),
  order_unset: hidden,
  parallelism_unset: hidden,
});

const COMPOSE_CONDITIONS = {
  started: 'service_started',
  healthy: 'service_healthy',
  completed: 'service_completed_successfully',
};
const dependencyFormat = message<ServiceDependency>({
  service: hidden,
  condition: (condition) => toSetting(COMPOSE_CONDITIONS[condition]),
  required: at('required', withDefault(true, always)),
});

const backupFormat = message<BackupPolicy>({
  target: at('to'),
  max_pause: at('max_pause', duration),
  max_freeze: at('max_freeze', duration),
  max_log_size: at('max_log_size', size),
  timeout: at('timeout', duration),
});
const stackBackupFormat = message<StackBackupPolicy>({
  target: at('to'),
  schedule: at('schedule', (times) => always(times || '@never')),
  method: at('method', withDefault('unset', enumValue)),
  max_pause: at('max_pause', duration),
  max_freeze: at('max_freeze', duration),
  timeout: at('timeout', duration),
});
const volumePolicyFormat = message<VolumePolicy>({
  source: hidden,
  on_loss: at('x-on-loss', withDefault('inherit', enumValue)),
  restore_after: at('x-on-loss.after', duration),
  restore_max_age: at('x-on-loss.max_age', duration),
  backup: at('x-backup', backupFormat),
  shared_by_tasks: at('x-shared'),
  separate_copies: at('x-shared', (isSeparate) => (isSeparate ? toSetting('false') : [])),
  standby: at('x-standby'),
});

const canaryFormat = message<Canary>({
  tasks: at('tasks', (tasks) => always(tasks || 'all')),
  traffic: at('traffic', (share) => toSetting(`${share}%`)),
  promote_after: at('promote', (after) => (after === 0 ? toSetting('manual') : duration(after))),
});

/**
 * Formats an HTTP route. `text` is shown to users. `exact` is the whole value for comparisons, including the ids of the
 * route's secrets.
 */
const routeFormat: SettingFormatter<Route> = (route) => {
  const text = `${formatRoute(route)}${route.from_label ? ' (by the label)' : ''}`;
  const ids = [route.secret_id, route.users?.secret_id].filter(Boolean).join(' and ');
  return [{ path: [], text, exact: `${text} (id of the secret ${ids})` }];
};

/** Formats all fields except the name and the task template. */
export const serviceFormat = message<ServiceSpec>({
  name: hidden,
  task_template: hidden,
  mode: at('deploy', modeFormat),
  endpoint_spec: message({
    ports: at('ports', formatPorts),
    mode: at('deploy.endpoint_mode', withDefault('vip', enumValue)),
  }),
  depends_on: at(
    'depends_on',
    named(({ service }) => service, dependencyFormat),
  ),
  labels: at('deploy.labels', mapping(STACK_LABEL, STACK_IMAGE_LABEL, PRE_DEPLOY_LABEL, DERIVED_LABELS_LABEL)),
  update_config: at('deploy.update_config', updateConfigFormat),
  rollback_config: at('deploy.rollback_config', updateConfigFormat),
  rebalance: at(
    'deploy.x-rebalance',
    withDefault('rebalance_off', (when) => enumValue(when.replace('rebalance_', ''))),
  ),
  schedule: at('deploy.x-schedule'),
  auto_update: at('deploy.x-auto-update'),
  autoscale: at('deploy.x-autoscale', message({ min: at('min', always), cpu_percent: at('cpu', percent) })),
  canary: at('deploy.x-canary', canaryFormat),
  quorum: at('deploy.x-quorum', (quorum) => (formatQuorum(quorum) === '' ? [] : toSetting(formatQuorum(quorum)))),
  sticky: at('deploy.x-sticky'),
  keep_logs_off: at('deploy.x-keep-logs', (isOff) => (isOff ? toSetting('false') : [])),
  stack_backup: at('x-backup', stackBackupFormat),
  backup_opt_out: message({
    stack: at('x-backup', (isOff) => (isOff ? toSetting('false') : [])),
    sources: at('x-backup.excluded'),
  }),
  environment_recipe: hidden, // it would repeat each change of `environment`
  env_file_dialect: hidden, // no key of a stack file sets it
  routes: at('deploy.x-route', named(getRouteKey, routeFormat)),
  volumes: at(
    'volumes',
    named(({ source }) => source, volumePolicyFormat),
  ),
});
