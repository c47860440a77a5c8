import { parseTime, formatRfc3339, type Millis } from '../../lib/clock.js';
import { formatQuorum } from '../../model/disruption/members.js';
import { computeNextScheduledTime } from '../../model/service/schedule.js';
import type {
  Driver,
  GenericResource,
  ResourceRequirements,
  Resources,
  Service,
  ServiceSpec,
  TaskSpec,
  UpdateConfig,
  UpdateStatus,
  Volume,
} from '../../proto/types.js';
import { formatDuration } from '../../lib/units.js';
import { getJobSize } from '../../model/service/mode.js';
import { formatContainerLines, formatHealthCheckLines } from './container-pretty.js';
import { formatDockerBytes, toKebabCase, formatHumanDuration } from '../../lib/human.js';
import { describeNextSteps } from '../../model/convergence/paused.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { withReadyDefaults, listCandidatePorts } from '../../model/service/ready-check.js';
import { joinLines } from './escape.js';
import { formatVolumePolicies } from './volume-policy.js';
import { isInCanaryTrial } from '../../model/service/canary.js';
import { getPublishedPorts } from '../../model/network/needs.js';
import { listRoutePorts } from '../../model/route/ports.js';
import { isKeptForNextTask } from '../../model/volume/anonymous.js';
import { resolveSharing } from '../../model/volume/binding.js';
import { formatRoute } from '../../model/route/syntax.js';

/**
 * Returns the output of `service inspect --pretty`: Docker's sections, and those of our own features, such as
 * schedules, autoscaling, canaries and HTTP routes. `networks` maps network ids to names. `volumes` are the cluster's
 * records. `quorum` is set for members of a clustered database such as etcd, which must stop one at a time.
 */
export function renderServicePretty(
  service: Service,
  now: Millis,
  networks: ReadonlyMap<string, string>,
  volumes: readonly Volume[] = [],
): string {
  const { spec } = service;
  return joinLines([
    '',
    `ID:		${service.id}`,
    `Name:		${spec.name}`,
    ...formatLabels(spec.labels),
    ...(service.stopped ? [`Stopped:	yes, until "swarm service start ${spec.name}"`] : []),
    ...formatMode(spec),
    ...formatJobSchedule(service),
    ...formatAutoscale(service),
    ...formatAutoUpdate(service),
    ...formatCanary(spec),
    ...(service.update_status && service.update_status.state !== 'none'
      ? formatUpdateStatus(service, service.update_status, now)
      : []),
    ...formatPlacement(spec.task_template),
    ...formatDependencies(spec),
    ...(spec.rebalance === 'rebalance_on_join' ? ['Rebalance:	on-join'] : []),
    ...(formatQuorum(spec.quorum) === '' ? [] : [`Quorum:		${formatQuorum(spec.quorum)}`]),
    ...(spec.update_config ? formatUpdateConfig('Update', spec.update_config) : []),
    ...(spec.rollback_config ? formatUpdateConfig('Rollback', spec.rollback_config) : []),
    ...formatContainerLines(spec.task_template.container_spec),
    ...formatVolumePolicies(resolveSharing(service)),
    ...formatAnonymousVolumes(spec, volumes),
    ...formatLogDriver(spec.task_template.log_driver),
    ...(spec.keep_logs_off ? ['Keep logs:	no'] : []),
    ...formatResources(spec.task_template.resources),
    ...formatNetworks(spec.task_template, networks),
    `Endpoint Mode:	${spec.endpoint_spec?.mode ?? 'vip'}${spec.sticky ? ', sticky' : ''}`,
    ...formatPorts(service),
    ...(spec.routes.length > 0 ? ['Routes:', ...spec.routes.map((route) => ` ${formatRoute(route)}`)] : []),
    ...formatHealthCheckLines(spec.task_template.container_spec.healthcheck),
    ...formatReadinessCheck(spec),
  ]);
}

function formatLabels(labels: Readonly<Record<string, string>>): string[] {
  const entries = Object.entries(labels).sort(([a], [b]) => (a < b ? -1 : 1));
  if (entries.length === 0) return [];
  return ['Labels:', ...entries.map(([key, value]) => ` ${key}${value ? `=${value}` : ''}`)];
}

function formatAnonymousVolumes(spec: ServiceSpec, volumes: readonly Volume[]): string[] {
  const kept = volumes
    .flatMap(({ name, anonymous }) => (anonymous?.service === spec.name ? { ...anonymous, name } : []))
    .filter((owner) => isKeptForNextTask(spec, owner))
    .sort((a, b) => a.slot - b.slot || a.target.localeCompare(b.target));
  const lines = kept.map(({ slot, target, name }) => ` ${spec.name}${slot > 0 ? `.${slot}` : ''} ${target}:\t${name}`);
  return lines.length > 0 ? ['Anonymous Volumes:', ...lines] : [];
}

function formatMode({ mode }: ServiceSpec): string[] {
  if (mode.global) return ['Service Mode:	Global'];
  if (mode.global_job) return ['Service Mode:	GlobalJob'];
  if (mode.replicated_job) {
    const { concurrent, completions } = getJobSize({ mode });
    return ['Service Mode:	ReplicatedJob', ` Max Concurrent:	${concurrent}`, ` Total Completions:	${completions}`];
  }
  return ['Service Mode:	Replicated', ` Replicas:	${mode.replicated?.replicas ?? 0}`];
}

/**
 * Formats a job's cron schedule. The stored status is ignored if it was recorded for an earlier schedule. `settled` is
 * the last scheduled time that was handled. `Infinity` means that no next run is known.
 */
function formatJobSchedule({ spec: { schedule }, schedule_status: status, job_status: last }: Service): string[] {
  if (schedule === '') return [];
  const next = status?.schedule === schedule ? computeNextScheduledTime(schedule, parseTime(status.settled)) : Infinity;
  return [
    'Schedule:',
    ` Times:		${schedule}`,
    ...(next === Infinity ? [] : [` Next Run:	${formatRfc3339(next)}`]),
    ...(last ? [` Last Run:	${last.last_execution}`] : []),
    ...(status?.skipped ? [` Skipped:	${status.settled}: ${status.skipped}`] : []),
  ];
}

function formatAutoscale({ spec: { autoscale }, autoscale_status: last }: Service): string[] {
  if (!autoscale) return [];
  const because = last?.cpu_percent ? `, since each task used ${last.cpu_percent}% CPU` : '';
  return [
    'Autoscale:',
    ` Replicas:	${autoscale.min} to ${autoscale.max}`,
    ` CPU:		${autoscale.cpu_percent}%`,
    ...(last?.problem ? [` Problem:	${last.problem}`] : []),
    ...(last?.scaled_at ? [` Last Change:	${last.scaled_at}: from ${last.from} to ${last.to}${because}`] : []),
  ];
}

/**
 * Canaries are tasks of a new version that run beside the old tasks until they are promoted. `tasks` 0 means one for
 * each replica, and `promote_after` 0 means that a user must promote them.
 */
function formatCanary({ canary }: ServiceSpec): string[] {
  if (!canary) return [];
  const { tasks, traffic, promote_after: after } = canary;
  return [
    'Canary:',
    ` Tasks:		${tasks || 'all'}`,
    ` Traffic:	${traffic === undefined ? 'as one task among the others' : `${traffic}%${traffic > 0 ? ' of the requests to its routes' : ''}`}`,
    ` Promote:	${after === 0 ? 'manual' : `after ${formatDuration(after)}`}`,
  ];
}

/** Formats the schedule of checks for a newer image. `settled` is the last scheduled time that was handled. */
function formatAutoUpdate({ spec: { auto_update: schedule }, auto_update_status: status }: Service): string[] {
  if (schedule === '') return [];
  const next = status?.schedule === schedule ? computeNextScheduledTime(schedule, parseTime(status.settled)) : Infinity;
  return [
    'Auto Update:',
    ` Times:		${schedule}`,
    ...(next === Infinity ? [] : [` Next Look:	${status?.retry_at || formatRfc3339(next)}`]),
    ...(status?.image ? [` Last Update:	${status.image}`] : []),
    ...(status?.problem ? [` Problem:	${status.settled}: ${status.problem}`] : []),
  ];
}

function formatUpdateStatus(service: Service, status: UpdateStatus, now: Millis): string[] {
  const nextSteps = describeNextSteps(service);
  const formatAge = (time: string): string => `${formatHumanDuration(now - parseTime(time)).toLowerCase()} ago`;
  return [
    'UpdateStatus:',
    ` State:		${status.state}`,
    ...(status.started_at ? [` Started:	${formatAge(status.started_at)}`] : []),
    ...(status.completed_at ? [` Completed:	${formatAge(status.completed_at)}`] : []),
    ` Message:	${status.message}`,
    ...(status.canary && isInCanaryTrial(service) ? [` Since:		${formatAge(status.canary.since)}`] : []),
    ...(nextSteps === undefined ? [] : [` Next:		${nextSteps}`]),
  ];
}

function formatReadinessCheck(spec: ServiceSpec): string[] {
  const { ready } = spec.task_template;
  if (!ready) return [];
  const ports = listCandidatePorts(getPublishedPorts(spec), listRoutePorts(spec));
  const { path, port, command, interval, timeout, retries, start_period } = withReadyDefaults(ready, ports);
  return [
    'Ready Check:',
    ...(path === '' ? [` Command:	${command.map(shellQuote).join(' ')}`] : [` Path:		${path}`, ` Port:		${port}`]),
    ` Interval:	${formatDuration(interval)}`,
    ` Timeout:	${formatDuration(timeout)}`,
    ` Retries:	${retries}`,
    ` Start Period:	${formatDuration(start_period)}`,
  ];
}

function formatPlacement({ placement }: TaskSpec): string[] {
  if (!placement) return ['Placement:'];
  const { constraints, preferences, max_replicas } = placement;
  const spread = preferences.map((preference) => `spread=${preference.spread?.spread_descriptor ?? ''}`);
  return [
    'Placement:',
    ...(constraints.length > 0 ? [` Constraints:	[${constraints.join(' ')}]`] : []),
    ...(spread.length > 0 ? [` Preferences:   [${spread.join(' ')}]`] : []),
    ...(max_replicas > 0 ? [` Max Replicas Per Node:   ${max_replicas}`] : []),
  ];
}

function formatUpdateConfig(kind: 'Update' | 'Rollback', config: UpdateConfig): string[] {
  return [
    `${kind}Config:`,
    ` Parallelism:	${config.parallelism}`,
    ...(config.delay > 0 ? [` Delay:		${formatDuration(config.delay)}`] : []),
    ` On failure:	${config.failure_action}`,
    ...(config.monitor > 0 ? [` Monitoring Period: ${formatDuration(config.monitor)}`] : []),
    ` Max failure ratio: ${config.max_failure_ratio}`,
    ` ${kind} order:${kind === 'Update' ? '      ' : '    '}${toKebabCase(config.order)}`,
  ];
}

function formatLogDriver(driver: Driver | null): string[] {
  if (!driver) return [];
  const options = Object.entries(driver.options).sort(([a], [b]) => (a < b ? -1 : 1));
  return [
    'Log Driver:',
    ...(driver.name ? [` Name:		${driver.name}`] : []),
    ...(options.length > 0 ? [' LogOpts:', ...options.map(([key, value]) => `  ${key}:       ${value}`)] : []),
  ];
}

function formatDependencies({ depends_on: dependencies }: ServiceSpec): string[] {
  if (dependencies.length === 0) return [];
  return ['Depends on:', ...dependencies.map(({ service, condition }) => ` ${service} (${condition})`)];
}

function formatResources(resources: ResourceRequirements | null): string[] {
  const part = (title: string, part: Resources | null | undefined): string[] => {
    if (!part) return [];
    const lines = [
      ...(part.nano_cpus > 0 ? [`  CPU:		${part.nano_cpus / 1e9}`] : []),
      ...(part.memory_bytes > 0 ? [`  Memory:	${formatDockerBytes(part.memory_bytes)}`] : []),
      ...(part.pids > 0 ? [`  PIDs:		${part.pids}`] : []),
      ...part.generic_resources.map((resource) => `  ${formatGenericResource(resource)}`),
    ];
    return lines.length > 0 ? [` ${title}:`, ...lines] : [];
  };
  const { swap_bytes: swap, memory_swappiness: swappiness = -1 } = resources ?? {};
  return [
    'Resources:',
    ...part('Reservations', resources?.reservations),
    ...part('Limits', resources?.limits),
    ...(swap === undefined ? [] : [`  Swap:		${swap < 0 ? 'unlimited' : formatDockerBytes(swap)}`]),
    ...(swappiness < 0 ? [] : [` Swappiness:	${swappiness}`]),
  ];
}

function formatGenericResource({
  discrete_resource_spec: discrete,
  named_resource_spec: named,
}: GenericResource): string {
  return discrete ? `${discrete.kind}:\t\t${discrete.value}` : `${named?.kind ?? ''}:\t\t${named?.value ?? ''}`;
}

/** `network_owner` is the service whose network namespace the tasks join, or "". */
function formatNetworks({ networks, network_owner }: TaskSpec, names: ReadonlyMap<string, string>): string[] {
  if (network_owner !== '') return [`Network of service: ${network_owner}`];
  if (networks.length === 0) return [];
  return [`Networks: ${networks.map(({ target }) => `${names.get(target) ?? target} `).join('')}`];
}

/** Includes the ports that the cluster has chosen. */
function formatPorts({ endpoint, spec }: Service): string[] {
  const ports = endpoint?.ports ?? spec.endpoint_spec?.ports ?? [];
  if (ports.length === 0) return [];
  return [
    'Ports:',
    ...ports.flatMap((port) => [
      ` PublishedPort = ${port.published_port}`,
      `  Protocol = ${port.protocol}`,
      `  TargetPort = ${port.target_port}`,
      `  PublishMode = ${port.publish_mode}`,
      ...(port.host_ip === '' ? [] : [`  HostIP = ${port.host_ip}`]),
    ]),
  ];
}
