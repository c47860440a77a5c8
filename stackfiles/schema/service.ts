/**
 * The schema of a service in a stack (Compose) file: each key with its reader, which checks and normalizes the value in
 * a single pass. A reader turns a YAML node into a value, and its `form` describes the accepted syntax. Zero, false and
 * empty values count as unset, except within `withZero`. A `grant` mounts a secret or config. The keys are in the order
 * in which `stack config` prints them: first Docker's own (Compose file version 3.13), then those that only the Compose
 * Specification has.
 */
import { build } from './build.js';
import {
  command,
  deviceRule,
  entrypoint,
  extraHosts,
  healthTest,
  nameservers,
  oomScore,
  platform,
  securityOption,
  sizeText,
  ulimits,
} from './container.js';
import { dependsOn } from './depends-on.js';
import { bytes, cpus, deploy, memoryAndSwap, pidsLimit, swappiness } from './deploy.js';
import { device, gpus } from './devices.js';
import { duration } from './duration.js';
import {
  envFile,
  labelFile,
  resolveEnvFiles,
  resolveEnvironment,
  resolveLabelFiles,
  resolveLabels,
} from './environment.js';
import { mount, tmpfs } from './mounts.js';
import { networkMode, serviceNetworks } from './networks.js';
import { grant } from './objects.js';
import { withExtensionKeysAtBothLevels } from './extension-keys.js';
import { ready } from './ready.js';
import { toPlainValue } from '../yaml/parse.js';
import { preDeploy } from './pre-deploy.js';
import { ports } from './ports.js';
import { anything, scalar, withFields, keywords } from './form.js';
import {
  defineReader,
  compareText,
  distinct,
  extensible,
  field,
  flag,
  ignored,
  list,
  mapOf,
  mapOrPairs,
  oneOf,
  record,
  refuse,
  text,
  textAs,
  textOrEmpty,
  textOrNumber,
  textOrList,
  textList,
  unsupported,
  wholeNumber,
  withZero,
} from './read.js';
import type { FieldReader, ValueReader } from './read.js';
import { extendsField } from './reuse.js';
import { volumesFrom } from './volumes-from.js';

/**
 * Keys that have no effect in a stack. They come from docker/cli's UnsupportedProperties, and from the keys of the
 * Compose Specification that are only for `docker compose`. Docker's list also has `restart`, which is left out here
 * because both Docker and swarm-ts do apply it.
 */
export const ignoredKeys = ['attach', 'develop', 'external_links', 'mac_address'] as const;

/** Keys from before version 3 of the format that have no effect (docker/cli DeprecatedProperties). */
export const deprecatedKeys: ReadonlyMap<string, string> = new Map([
  ['container_name', 'Setting the container name is not supported. Only other services find it by this name.'],
  [
    'expose',
    "Exposing ports is unnecessary - services on the same network can access each other's containers on any port.",
  ],
]);

/** Returns the value as it was written, for `stack config`. */
const asWritten: ValueReader<unknown> = defineReader(anything, (node) => toPlainValue(node));
const expose: ValueReader<unknown> = defineReader(anything, (node, context) =>
  node.kind === 'list' ? list(textOrNumber)(node, context) : toPlainValue(node),
);

function forbidden(remedy: string): FieldReader<never> {
  return refuse('FORBIDDEN', 'cannot be used in a stack', remedy);
}
const movedToResources = forbidden('set resource limits under deploy.resources');
const NO_CPU_SHARES = 'services support neither CPU shares nor CPU pinning: set "cpus"';
const unsupportedTuning = unsupported(
  'services have limits and reservations of CPUs, memory and processes: remove it, and set those (deploy.resources)',
);
const unsupportedHook = (remedy: string): FieldReader<never> =>
  unsupported(`services run nothing beside the command of their tasks: ${remedy}`);
/** `models`: Compose would start an AI model beside the containers, and pass them its address. */
export const models = unsupported(
  'a stack starts no models: run a model server as a service, and name its address and model under "environment"',
);

const RESTART_PATTERN = /^(no|always|unless-stopped|on-failure(:\d+)?)$/;
const restartText = textAs('no, always, unless-stopped or on-failure[:COUNT]', (value) =>
  RESTART_PATTERN.test(value) ? value : undefined,
);
/** Also accepts `false`, because tools for YAML 1.1 rewrite an unquoted `no` as `false`. */
const restart: ValueReader<string> = defineReader(
  scalar(['no', 'always', 'unless-stopped', 'on-failure', 'on-failure:3'], {
    pattern: RESTART_PATTERN,
    booleans: true,
  }),
  (node, context) => (node.kind === 'scalar' && node.value === false ? 'no' : restartText(node, context)),
);

/**
 * Except with "never", nodes ask the registry before each task, and fall back to their local image if it does not
 * answer. That behaviour satisfies all of these policies.
 */
const PULL_POLICY_PATTERN = /^(always|never|missing|if_not_present|build|refresh|daily|weekly|every_(\d+[wdhms])+)$/;
const USUAL_PULL_POLICIES = ['always', 'never', 'missing', 'build', 'daily', 'weekly', 'every_12h'];
const pullPolicy: ValueReader<string> = defineReader(
  scalar(USUAL_PULL_POLICIES, { pattern: PULL_POLICY_PATTERN }),
  (node, context) => {
    const value = text(node, context);
    if (value === undefined || PULL_POLICY_PATTERN.test(value)) return value;
    const known = 'always, never, missing, build, daily, weekly and every_12h';
    return context.problems.add('UNSUPPORTED', node.at, `${node.path}: "${value}" is unknown: use one of ${known}`);
  },
);

/** Reads `host`, or one of `privateModes`: the values that give the container a namespace of its own. */
function namespace(...privateModes: string[]): ValueReader<string> {
  return defineReader(keywords('host', ...privateModes), (node, context) => {
    const value = text(node, context);
    if (value === undefined || value === '' || value === 'host' || privateModes.includes(value)) return value;
    const known = ['host', ...privateModes].map((word) => `"${word}"`).join(', ');
    const message = `${node.path}: "${value}" is unsupported: a task's namespace can be ${known} and no other task's`;
    return context.problems.add('UNSUPPORTED', node.at, message);
  });
}

const healthcheck = record({
  test: field(healthTest, 'A line for the shell, or a list that starts with `CMD`, `CMD-SHELL` or `NONE`.'),
  timeout: field(withZero(duration), 'How long one check may take.'),
  interval: field(withZero(duration), 'The time between two checks.'),
  retries: field(withZero(wholeNumber), 'How many checks in a row must fail before the task is unhealthy.'),
  start_period: field(withZero(duration), 'How long after the start failed checks do not count.'),
  start_interval: field(withZero(duration), 'The time between two checks during `start_period`.'),
  disable: field(flag, 'Turns off the check of the image.'),
  'x-ready': unsupported('write it beside "healthcheck"'),
});

const logging = record({
  driver: field(text, 'The logging driver. Default: that of the engine.'),
  options: field(mapOf(textOrEmpty('')), 'Options of the driver.'),
});

/**
 * `field` takes a key's reader and its description for the docs. `ignored` accepts a key without effect. `unsupported`
 * and `forbidden` reject a key, with advice. `flag` reads a boolean.
 */
const serviceFields = {
  build: field(withZero(build), 'How `swarm stack deploy --build` builds the image. Without that flag, it is ignored.'),
  cap_add: field(textList, 'Linux capabilities to add, or `ALL`.'),
  cap_drop: field(textList, 'Linux capabilities to remove, or `ALL`.'),
  cgroupns_mode: field(oneOf('host', 'private'), 'Another name for `cgroup`.'),
  cgroup_parent: field(text, 'The control group below which the containers run.'),
  command: field(command, 'Replaces the command of the image. Text is split into words, but no shell runs it.'),
  configs: field(distinct(list(grant)), 'The configs that each task gets as files.'),
  container_name: field(
    asWritten,
    'Another name by which services of the stack find this one. It does not name the containers.',
  ),
  credential_spec: unsupported('it is for Windows containers'),
  depends_on: field(dependsOn, 'The services that new tasks wait for.'),
  deploy: field(deploy, 'How many tasks run, where they run, and how they are updated.'),
  devices: field(list(device), 'Devices of the node that the container may use.'),
  dns: field(nameservers, 'The addresses of DNS servers for names outside the cluster.'),
  dns_search: field(textOrList, 'Domains in which short names are looked up.'),
  domainname: field(text, 'The domain name of the container.'),
  entrypoint: field(entrypoint, 'Replaces the entry point of the image. `[]` turns it off.'),
  environment: field(
    mapOrPairs(null),
    'Environment variables. One without a value takes it from the command that deploys.',
  ),
  env_file: field(envFile, 'Files with environment variables. `environment` takes precedence.'),
  expose: ignored(expose, 'Services in one network reach each other on all ports.'),
  external_links: ignored(asWritten, 'Services find each other by name in the networks that they share.'),
  extra_hosts: field(extraHosts, 'More lines for `/etc/hosts`.'),
  hostname: field(text, 'The host name of the container, which may be a template.'),
  healthcheck: field(withZero(healthcheck), 'How to tell whether a task works. An unhealthy task is replaced.'),
  image: field(text, 'The image that the tasks run. A service needs one, unless the deploy builds it.'),
  init: field(withZero(flag), 'Runs an init process that passes on signals and collects ended processes.'),
  ipc: field(namespace('none', 'private', 'shareable'), 'The IPC namespace of the container.'),
  isolation: unsupported('it is for Windows containers'),
  labels: field(mapOrPairs(''), 'Labels of the containers. Those of the service are under `deploy`.'),
  links: field(asWritten, 'Each `SERVICE:ALIAS` gives that service another name, and implies `depends_on`.'),
  logging: field(withZero(logging), 'Where the output of the containers goes.'),
  mac_address: ignored(asWritten, 'The cluster gives each task its address.'),
  network_mode: field(
    networkMode,
    "Uses this network of the node's engine, or shares that of another service, instead of `networks`.",
  ),
  networks: field(serviceNetworks, 'The networks that the tasks join. Default: the network `default` of the stack.'),
  pid: field(namespace(), 'Shares the processes of the node with the container.'),
  ports: field(ports, 'The ports to publish on the nodes. The short form also takes ranges.'),
  privileged: field(flag, 'Gives the container all capabilities and devices of its node.'),
  read_only: field(flag, 'Makes the root file system of the container read-only.'),
  restart: field(
    restart,
    'When tasks restart, if there is no `deploy.restart_policy`. With `no`, a task that exits with 0 is done. That is the default for a service without `deploy`, unless it has ports or a route, or is a database.',
  ),
  secrets: field(distinct(list(grant)), 'The secrets that each task gets as files.'),
  security_opt: field(list(securityOption), 'Options for `no-new-privileges`, `seccomp`, `apparmor` and `label`.'),
  shm_size: field(sizeText, 'The size of `/dev/shm`.'),
  stdin_open: field(flag, 'Keeps standard input open.'),
  stop_grace_period: field(withZero(duration), 'How long a task may take to stop before it is killed. Default: 10s.'),
  stop_signal: field(text, 'The signal that asks a task to stop.'),
  sysctls: field(mapOrPairs(''), 'Kernel parameters of the container.'),
  tmpfs: field(tmpfs, 'File systems in memory, each as `PATH[:OPTIONS]`.'),
  tty: field(flag, 'Gives the container a terminal.'),
  ulimits: field(
    ulimits,
    'Limits of each process by name, such as `nofile`. One number is both the soft and the hard limit.',
  ),
  user: field(text, 'The user that runs the command, as `USER[:GROUP]`. A number needs quotes.'),
  oom_score_adj: field(oomScore, 'The higher it is, the sooner the kernel kills the task when memory runs out.'),
  userns_mode: field(namespace(), 'Uses the user namespace of the node, even if the engine remaps users.'),
  volumes: field(distinct(list(mount)), 'The volumes and paths of the node to mount.'),
  working_dir: field(text, 'The folder in which the command starts.'),

  annotations: field(mapOrPairs(''), 'Annotations for the container runtime.'),
  attach: ignored(asWritten, 'It is only for `docker compose up`.'),
  cgroup: field(oneOf('host', 'private'), 'Whether the container has the cgroup namespace of the node, or its own.'),
  cpus: field(cpus, 'The same as `deploy.resources.limits.cpus`.'),
  develop: ignored(asWritten, 'It is only for `docker compose watch`.'),
  device_cgroup_rules: field(list(deviceRule), 'Devices that the container may use, by type and number.'),
  dns_opt: field(textList, 'Options for `/etc/resolv.conf`.'),
  gpus: field(gpus, 'The GPUs that each task gets.'),
  group_add: field(list(textOrNumber), 'More groups for the user of the container.'),
  label_file: field(labelFile, 'Files with labels of the containers. `labels` takes precedence.'),
  mem_limit: field(bytes, 'The same as `deploy.resources.limits.memory`.'),
  mem_reservation: field(bytes, 'The same as `deploy.resources.reservations.memory`.'),
  mem_swappiness: field(swappiness, 'How readily the kernel swaps out memory of the container.'),
  memswap_limit: field(memoryAndSwap, 'The limit of memory and swap together. -1 means unlimited swap.'),
  pids_limit: field(pidsLimit, 'The same as `deploy.resources.limits.pids`.'),
  platform: field(platform, 'Runs tasks only on nodes with this system and architecture.'),
  profiles: field(textList, 'Leaves the service out unless one of these profiles is active.'),
  pull_policy: field(
    pullPolicy,
    'With `never`, nodes use only images that they have. With any other value, they ask the registry before each task.',
  ),
  runtime: field(text, 'The container runtime, by the name that the engine has for it.'),
  scale: field(withZero(wholeNumber), 'The same as `deploy.replicas`.'),
  storage_opt: field(mapOf(textOrNumber), 'Options of the storage driver for the container, such as `size`.'),
  volumes_from: field(
    volumesFrom,
    'Also mounts all that these services list under `volumes`, and waits for their start.',
  ),
  'x-pre-deploy': field(
    preDeploy,
    'Runs once in each new version, in place of `command`. The tasks change only after it has succeeded.',
  ),
  'x-ready': field(ready, 'How to tell whether a task may get connections. One that is not ready is not replaced.'),

  blkio_config: unsupportedTuning,
  cpu_count: movedToResources,
  cpu_percent: movedToResources,
  cpu_period: forbidden('set "cpus" to the quota divided by the period'),
  cpu_quota: forbidden('set "cpus" to the quota divided by the period, which is 100000 unless given'),
  cpu_rt_period: unsupportedTuning,
  cpu_rt_runtime: unsupportedTuning,
  cpu_shares: forbidden(NO_CPU_SHARES),
  cpuset: forbidden(NO_CPU_SHARES),
  models,
  oom_kill_disable: unsupportedTuning,
  post_start: unsupportedHook('let that command do it, or run it with "swarm exec" after the deploy'),
  pre_start: unsupported('make it a service of its own, and wait for that with "depends_on"'),
  pre_stop: unsupportedHook('let its program do it when it gets the stop signal'),
  provider: unsupported(
    'a stack is made of services that run images: start what it provides yourself, and name its address under "environment"',
  ),
  pull_refresh_after: unsupported('nodes ask the registry before each task: remove it'),
  use_api_socket: unsupported(
    'nodes do not have your credentials: mount /var/run/docker.sock, and give the credentials as a secret',
  ),
  uts: unsupported('set "hostname" and "domainname"'),
  volume_driver: forbidden(
    'define the volume under the top-level key "volumes" and name it in "volumes" of the service',
  ),
};
const serviceKeys = extensible(serviceFields);
export type ServiceConfig = NonNullable<ReturnType<typeof serviceKeys>>;

const keyOrder = new Map(Object.keys(serviceFields).map((key, index) => [key, index]));

/** Sorts the service's keys in the order of `stack config`, with extension fields last. */
export function sortServiceKeys(service: ServiceConfig): ServiceConfig {
  const rank = (key: string): number => keyOrder.get(key) ?? keyOrder.size;
  const pairs = Object.entries(service).sort(([a], [b]) => rank(a) - rank(b) || compareText(a, b));
  return Object.fromEntries(pairs);
}

const serviceForm = withExtensionKeysAtBothLevels(withFields(serviceKeys.form, { extends: extendsField }));

export const service: ValueReader<ServiceConfig> = defineReader(serviceForm, (node, context) => {
  const value = serviceKeys(node, context);
  if (!value) return undefined;
  const environment = resolveEnvironment(node, value, context);
  const labels = resolveLabels(node, value, context);
  const { env_file, label_file } = value;
  return {
    ...value,
    ...(env_file && { env_file: resolveEnvFiles(env_file, node, context) }),
    ...(label_file && { label_file: resolveLabelFiles(label_file, node, context) }),
    ...(Object.keys(environment).length > 0 && { environment }),
    ...(Object.keys(labels).length > 0 && { labels }),
  };
});
