/**
 * The rules that confine users with the limited role `deploy` to their own stacks: their specifications may contain
 * nothing that reaches a node's host or another stack. Every field of a specification has a rule, so the compiler
 * demands a decision for each new field. A rule returns three kinds of findings: violations, which are always forbidden,
 * uses of the host, which need a share, and uses of resources, for which the caller must still check who owns them.
 */
import { shellQuote } from '../../lib/shell-quote.js';
import { makeVolumePolicy } from '../../proto/blank.js';
import type {
  ContainerSpec,
  Mount,
  NetworkSpec,
  PortConfig,
  ServiceSpec,
  TaskSpec,
  VolumePolicy,
} from '../../proto/types.js';
import { STANDBY_STACK_LABEL } from '../labels.js';
import { isEngineNetwork } from '../network/needs.js';
import { listRouteSecrets, type SecretIdentity } from '../route/secrets.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { isGpuRuntime } from '../service/unprivileged.js';
import { isCoveredByStackBackup } from '../stack/backup.js';
import { checkBindMount, checkCapability, checkDevice, type HostUse } from './host-uses.js';
import type { MissingRight } from './missing-rights.js';
import { coversShare, GPU_SHARE, HOST_NETWORK_SHARE, type OBJECT_SHARE_KINDS } from './shares.js';

/** A resource that a specification refers to. Only the store knows which stack owns the resource. */
export interface ResourceUse {
  kind: Exclude<(typeof OBJECT_SHARE_KINDS)[number], 'host'> | 'service';
  name: string;
  /** If set, the id identifies the object instead of the name. */
  id?: string;
  /** For a volume: its source as written in the specification, which may contain a template. */
  source?: string;
  /** The use covers all names that begin with `name`. */
  isPrefix?: boolean;
  /** The service may modify the resource, so the user must own it. Sharing is not enough. */
  isChanged?: boolean;
  /** The tasks join the network namespace of the named service. */
  isJoined?: boolean;
}

/** A violation, which is never allowed (a text such as "is privileged"), or a use of the host or of a resource. */
export type ConfinementFinding = string | HostUse | ResourceUse;

export const isResourceUse = (finding: ConfinementFinding): finding is ResourceUse =>
  typeof finding === 'object' && 'kind' in finding;

type FieldRule<Value> = (value: Value, spec: ServiceSpec) => readonly ConfinementFinding[];
type FieldRules<Message> = { readonly [Key in keyof Message]-?: FieldRule<Message[Key]> };

const allowAny = (): ConfinementFinding[] => [];
const forbidIf = (condition: boolean, violation: string): ConfinementFinding[] => (condition ? [violation] : []);
const isSet = (value: object | string | boolean): boolean =>
  typeof value === 'object' ? Object.keys(value).length > 0 : Boolean(value);
const forbidIfSet =
  (violation: string) =>
  (value: object | string | boolean): ConfinementFinding[] =>
    forbidIf(isSet(value), violation);
const allowOnly =
  (key: string, ...allowed: string[]) =>
  (value: string): ConfinementFinding[] =>
    forbidIf(value !== '' && !allowed.includes(value), `has "${key}: ${value}"`);

const useGpuIf = (condition: boolean): ConfinementFinding[] =>
  condition ? [{ share: GPU_SHARE, text: 'uses a GPU' }] : [];

function applyRules<Message extends object>(
  rules: FieldRules<Message>,
  message: Message,
  spec: ServiceSpec,
): ConfinementFinding[] {
  return (Object.keys(rules) as (keyof Message)[]).flatMap((key) => rules[key](message[key], spec));
}

/** Other log drivers can write to any socket of the host, or send the host's files elsewhere. */
const ALLOWED_LOG_DRIVERS = ['json-file', 'local', 'journald', 'none'];
const ALLOWED_TMPFS_OPTION = /^(ro|rw|(no)?exec|nosuid|nodev|noatime|(uid|gid|mode|size|nr_inodes)=\w+%?)$/;

const CONTAINER_RULES: FieldRules<ContainerSpec> = {
  image: allowAny,
  command: allowAny,
  args: allowAny,
  hostname: allowAny,
  domainname: allowAny,
  env: allowAny,
  dir: allowAny,
  user: allowAny,
  groups: allowAny,
  tty: allowAny,
  open_stdin: allowAny,
  read_only: allowAny,
  stop_signal: allowAny,
  stop_grace_period: allowAny,
  healthcheck: allowAny,
  init: allowAny,
  hosts: allowAny,
  dns_config: allowAny,
  capability_drop: allowAny,
  ulimits: allowAny,
  shm_size: allowAny,
  pull_options: allowAny,
  never_pull: allowAny,
  variables: allowAny, // no service may refer to another stack's variables
  project_mounts: allowAny, // files uploaded with this stack; their volumes are in `mounts`

  labels: (labels) => checkLabels(labels),
  mounts: (mounts, { name }) => mounts.flatMap((mount) => checkMount(mount, name)),
  secrets: (secrets) => secrets.map(toSecretUse),
  configs: (configs) => configs.map(({ config_id: id, config_name: name }) => ({ kind: 'config', id, name })),
  privileges: (privileges) => {
    const { se_linux_context: selinux, seccomp, app_armor: apparmor } = privileges ?? {};
    const isDefault = (!seccomp || seccomp.mode === 'seccomp_default') && apparmor?.mode !== 'apparmor_disabled';
    return forbidIf(Boolean(selinux) || !isDefault, 'changes seccomp, AppArmor or SELinux');
  },
  sysctls: (sysctls) => Object.keys(sysctls).flatMap((key) => forbidIf(!/^net(\.[\w-]+)+$/.test(key), `sets ${key}`)),
  oom_score_adj: (score) => forbidIf(score < 0, 'has an oom_score_adj below 0'),
  capability_add: (names) => names.flatMap(checkCapability),
  privileged: forbidIfSet('is privileged'),
  devices: (devices) => devices.map(({ path_on_host }) => checkDevice(path_on_host)),
  device_cgroup_rules: forbidIfSet('has device_cgroup_rules'),
  // Another driver, such as "cdi", can attach any device or folder that the host has described.
  device_requests: (requests) =>
    requests.flatMap(({ driver }) =>
      driver === '' || isGpuRuntime(driver) ? useGpuIf(true) : [`uses devices of the driver ${driver}`],
    ),
  pid_mode: allowOnly('pid'),
  ipc_mode: allowOnly('ipc', 'none', 'private', 'shareable'),
  userns_mode: allowOnly('userns_mode'),
  cgroupns_mode: allowOnly('cgroup', 'private'),
  cgroup_parent: allowOnly('cgroup_parent'),
  runtime: (runtime) => (runtime === 'nvidia' ? useGpuIf(true) : allowOnly('runtime')(runtime)),
  storage_opt: forbidIfSet('has storage_opt'),
  annotations: forbidIfSet('has annotations, which runtimes take as settings'),
};

const TASK_RULES: FieldRules<TaskSpec> = {
  restart_policy: allowAny,
  placement: allowAny,
  force_update: allowAny,
  ready: allowAny,

  // A task gets the ids of its generic resources in an environment variable, which GPU runtimes act on.
  resources: (resources) =>
    (resources?.reservations?.generic_resources ?? []).flatMap((resource) =>
      useGpuIf(/gpu/i.test((resource.discrete_resource_spec ?? resource.named_resource_spec)?.kind ?? '')),
    ),
  container_spec: (container, spec) => applyRules(CONTAINER_RULES, container, spec),
  log_driver: (driver) =>
    allowOnly('logging.driver', ...ALLOWED_LOG_DRIVERS)(driver?.name ?? '').concat(checkLogOptions(driver)),
  /** The service whose network namespace the tasks join (`network_mode: service:NAME`), or "". */
  network_owner: (name) => (name === '' ? [] : [{ kind: 'service', name, isJoined: true }]),
  networks: (networks, { task_template }) =>
    networks.length === 0 && task_template.network_owner === ''
      ? ['has no network, and so would be in the network "bridge" of its node']
      : networks.flatMap(({ target, driver_opts }) => [
          ...checkNetworkTarget(target),
          ...forbidIf(isSet(driver_opts), 'has driver_opts for a network'),
        ]),
};

const SERVICE_RULES: FieldRules<ServiceSpec> = {
  name: allowAny,
  // The label STANDBY_STACK_LABEL links a standby database to the stack of its primary. With it, a service would get
  // that stack's variables, files and names.
  labels: (labels) => forbidIf(STANDBY_STACK_LABEL in labels, `has the label ${STANDBY_STACK_LABEL}`),
  mode: allowAny,
  update_config: allowAny,
  rollback_config: allowAny,
  depends_on: allowAny,
  rebalance: allowAny,
  networks_beside: allowAny,
  schedule: allowAny,
  auto_update: allowAny,
  autoscale: allowAny,
  sticky: allowAny,
  quorum: allowAny, // replicas that keep a quorum together are always in one stack
  canary: allowAny,
  keep_logs_off: allowAny,

  environment_recipe: allowAny,
  env_file_dialect: allowAny,
  backup_opt_out: allowAny, // it ends no backup that another stack makes of a volume
  /** A stack backup stops and reads each volume that it covers, and may delete the volume's backups. */
  stack_backup: (policy, spec) =>
    policy
      ? [
          { kind: 'target', name: policy.target },
          ...listLocalVolumes(spec.task_template)
            .filter((source) => isCoveredByStackBackup(spec, source))
            .flatMap((source) => checkVolumePolicy(makeVolumePolicy({ source }), spec.name)),
        ]
      : [],
  task_template: (template, spec) => applyRules(TASK_RULES, template, spec),
  // Only the secrets of routes are listed. Their host names are checked elsewhere, against the cluster store, because
  // only new routes must avoid the hosts of other stacks.
  routes: (routes) => routes.flatMap(listRouteSecrets).map(toSecretUse),
  endpoint_spec: (endpoint) => endpoint?.ports.flatMap(checkPort) ?? [],
  volumes: (policies, { name }) => policies.flatMap((policy) => checkVolumePolicy(policy, name)),
};

export const listConfinementFindings = (spec: ServiceSpec): ConfinementFinding[] =>
  applyRules(SERVICE_RULES, spec, spec);

/** Returns what the service takes from its host beyond these shares, regardless of who owns the resources that it uses. */
export const listServiceViolations = (spec: ServiceSpec, shares: readonly string[]): Omit<MissingRight, 'subject'>[] =>
  listConfinementFindings(spec).flatMap((finding) => {
    if (typeof finding === 'string') return { text: finding };
    return isResourceUse(finding) || coversShare(shares, finding.share) ? [] : finding;
  });

/** For a mount that specifies no driver or options, but whose volume already exists with them on a node. */
export const describeDriverVolume = (subject: string, volume: string, node: string): MissingRight => ({
  subject,
  text: `mounts the volume ${volume}, which has a driver or options on its node`,
  share: `volume:${volume}`,
  remedy: `Or remove the volume by "swarm volume rm --force ${shellQuote(`${node}:${volume}`)}"`,
});

const ALLOWED_NETWORK_OPTIONS = ['encrypted', 'com.docker.network.driver.mtu'];

/**
 * Returns what is not allowed in a network. Every node routes a network's subnet into that network, so a user who
 * chooses the subnet could capture the hosts' traffic to any address.
 */
export function listNetworkViolations({ labels, ingress, ipam, driver_config: driver }: NetworkSpec): string[] {
  const options = Object.keys(driver?.options ?? {}).filter((key) => !ALLOWED_NETWORK_OPTIONS.includes(key));
  return [
    ...checkLabels(labels),
    ...(ingress ? ['is an ingress network'] : []),
    ...(ipam?.configs.some((config) => Object.values(config).some(Boolean)) ? ['chooses its subnet'] : []),
    ...options.map((key) => `has the option ${key}`),
  ];
}

/** Forbids reserved labels. Agents trust them as their own markers, e.g. that a leftover volume must be removed. */
const checkLabels = (labels: Record<string, string>): string[] =>
  Object.keys(labels).flatMap((key) =>
    key.startsWith('com.docker.swarm.') || key === STANDBY_STACK_LABEL ? [`has the label ${key}`] : [],
  );

/** Without a driver name, the options go to the engine's default log driver, which could be any driver. */
const checkLogOptions = (driver: TaskSpec['log_driver']): ConfinementFinding[] =>
  Object.keys(driver?.name === '' ? driver.options : {}).flatMap((key) =>
    forbidIf(!['max-size', 'max-file', 'compress', 'tag'].includes(key), `has the option ${key} for its logs`),
  );

function checkNetworkTarget(target: string): ConfinementFinding[] {
  if (!isEngineNetwork(target)) return [{ kind: 'network', name: target }];
  const text = `is in the network "${target}" of its node`;
  return target === 'host' ? [{ share: HOST_NETWORK_SHARE, text }] : forbidIf(target !== 'none', text);
}

const toSecretUse = ({ secret_id: id, secret_name: name }: SecretIdentity): ConfinementFinding => ({
  kind: 'secret',
  id,
  name,
});

const checkPort = ({ published_port: port }: PortConfig): ConfinementFinding[] =>
  port === 0 ? [] : [{ kind: 'port', name: String(port) }];

function checkMount(mount: Mount, service: string): ConfinementFinding[] {
  const { type, source, volume_options: volume, tmpfs_options: tmpfs } = mount;
  const forbiddenOptions = (tmpfs?.options ?? [])
    .map(({ values }) => values.join('='))
    .filter((option) => !ALLOWED_TMPFS_OPTION.test(option));
  if (forbiddenOptions.length > 0) return forbiddenOptions.map((option) => `mounts a tmpfs with the option ${option}`);
  if (type === 'tmpfs' && source === '') return [];
  if (type === 'bind') return checkBindMount(mount);
  if (type !== 'volume') return [`mounts ${source} of its node`];
  // With options, even the local driver can mount any folder of the host.
  const { name = '', options = {} } = volume?.driver_config ?? {};
  if (isSet(options) || !['', 'local'].includes(name)) return [`mounts the volume ${source} with a driver or options`];
  return [...checkLabels(volume?.labels ?? {}), ...(source === '' ? [] : [checkVolumeSource(source, service)])];
}

/**
 * Returns the use of the named volume, or a violation if its name has a template that cannot be checked. A name that
 * varies by slot or node counts as a use of all names that begin with its fixed part.
 */
function checkVolumeSource(source: string, service: string): ResourceUse | string {
  const [name = '', ...suffixes] = source
    .replace(/\{\{ *\.Service\.Name *\}\}/g, () => service)
    .split(/\{\{ *\.(?:Task\.Slot|Node\.ID) *\}\}/);
  return /^\w[\w.-]*$/.test([name, ...suffixes].join('1'))
    ? { kind: 'volume', name, source, isPrefix: suffixes.length > 0 }
    : `names the volume ${source} by a template other than .Service.Name, .Task.Slot or .Node.ID`;
}

/**
 * A volume policy (the volume's settings in the stack file, such as its backups) may delete the volume's backups, and
 * its commands run in the tasks of the service that it names. The volume's node also gets the keys of the policy's
 * backup target.
 */
function checkVolumePolicy({ source, backup }: VolumePolicy, service: string): ConfinementFinding[] {
  const volume = checkVolumeSource(source, service);
  return [
    typeof volume === 'string' ? volume : { ...volume, isChanged: true },
    ...(backup?.service ? [{ kind: 'service', name: backup.service } as const] : []),
    ...(backup ? [{ kind: 'target', name: backup.target } as const] : []),
  ];
}
