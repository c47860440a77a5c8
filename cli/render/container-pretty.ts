/**
 * The container's part of `service inspect --pretty`: Docker's sections in Docker's order, then settings that Docker's
 * services lack.
 */
import type { ContainerSpec, HealthConfig } from '../../proto/types.js';
import { formatDuration } from '../../lib/units.js';
import { formatDockerBytes } from '../../lib/human.js';

/**
 * `project_mounts` are files from the stack file's folder, which a deploy has sent. Each is mounted at `target`, or
 * merged into a volume if `target` is "".
 */
export function formatContainerLines(container: ContainerSpec): string[] {
  return [
    'ContainerSpec:',
    ` Image:		${container.image}`,
    ...(container.command.length > 0 ? [` Entrypoint:	${container.command.join(' ')} `] : []),
    ...(container.args.length > 0 ? [` Args:		${container.args.join(' ')} `] : []),
    ...(container.env.length > 0 ? [` Env:		${container.env.join(' ')} `] : []),
    ...(container.dir ? [` Dir:		${container.dir}`] : []),
    ...(container.init !== undefined ? [` Init:		${container.init}`] : []),
    ...(container.user ? [` User: ${container.user}`] : []),
    ...formatCapabilities(container),
    ...formatSection('SysCtls:', formatPairs(container.sysctls, ': ')),
    ...formatSection(
      'Ulimits:',
      container.ulimits.map(({ name, soft, hard }) => ` ${name}: ${soft}:${hard}`),
    ),
    ...formatSection('Mounts:', container.mounts.flatMap(formatMount)),
    ...formatSection(
      'Project files:',
      container.project_mounts.flatMap(({ path, target, volume }) => [
        ` Path:		${path}`,
        target === '' ? `  Volume:	${volume}` : `  Target:	${target}`,
      ]),
    ),
    ...formatSection(
      'Configs:',
      container.configs.flatMap(({ file, config_name: name }) => [
        ` Target:	${file?.name ?? ''}`,
        `  Source:	${name}`,
      ]),
    ),
    ...formatSection(
      'Secrets:',
      container.secrets.flatMap(({ file, secret_name: name }) => [
        ` Target:	${file?.name ?? ''}`,
        `  Source:	${name}`,
      ]),
    ),
    ...formatSection('Beyond the container:', formatHostAccess(container)),
  ];
}

const formatSection = (title: string, lines: readonly string[]): string[] =>
  lines.length > 0 ? [title, ...lines] : [];

function formatPairs(map: Readonly<Record<string, string>>, separator: string): string[] {
  const entries = Object.entries(map).sort(([a], [b]) => (a < b ? -1 : 1));
  return entries.map(([key, value]) => ` ${key}${value ? `${separator}${value}` : ''}`);
}

function formatCapabilities({ capability_add: add, capability_drop: drop }: ContainerSpec): string[] {
  return formatSection('Capabilities:', [
    ...(add.length > 0 ? [` Add: ${add.join(', ')}`] : []),
    ...(drop.length > 0 ? [` Drop: ${drop.join(', ')}`] : []),
  ]);
}

function formatMount(mount: ContainerSpec['mounts'][number]): string[] {
  return [
    ` Target:	${mount.target}`,
    `  Source:	${mount.source}`,
    `  ReadOnly:	${mount.read_only}`,
    `  Type:		${mount.type}`,
  ];
}

/** Returns the settings that give the container access to its host, which the user should notice. */
function formatHostAccess(container: ContainerSpec): string[] {
  const modes = {
    PID: container.pid_mode,
    IPC: container.ipc_mode,
    'User namespace': container.userns_mode,
    'Cgroup namespace': container.cgroupns_mode,
    'Cgroup parent': container.cgroup_parent,
    Runtime: container.runtime,
  };
  return [
    ...(container.privileged ? [' Privileged:	true'] : []),
    ...container.devices.map(
      ({ path_on_host: from, path_in_container: to, cgroup_permissions: permissions }) =>
        ` Device:	${from}:${to}:${permissions}`,
    ),
    ...container.device_cgroup_rules.map((rule) => ` Device rule:	${rule}`),
    ...container.device_requests.map(
      ({ count, device_ids: ids }) => ` GPUs:		${ids.length > 0 ? ids.join(', ') : count < 0 ? 'all' : count}`,
    ),
    ...Object.entries(modes).flatMap(([name, mode]) => (mode === '' ? [] : [` ${name}:	${mode}`])),
    ...(container.shm_size > 0 ? [` Shm size:	${formatDockerBytes(container.shm_size)}`] : []),
  ];
}

/** Separate from the other container lines, since Docker prints the health check last. */
export function formatHealthCheckLines(health: HealthConfig | null): string[] {
  if (!health) return [];
  return [
    ' Healthcheck:',
    `  Interval = ${formatDuration(health.interval)}`,
    `  Retries = ${health.retries}`,
    `  StartPeriod =	${formatDuration(health.start_period)}`,
    ...(health.start_interval > 0 ? [`  StartInterval =	${formatDuration(health.start_interval)}`] : []),
    `  Timeout =	${formatDuration(health.timeout)}`,
    ...(health.test.length > 0 ? ['  Tests:', ...health.test.map((test) => `	 Test = ${test}`)] : []),
  ];
}
