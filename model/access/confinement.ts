/**
 * The rules that confine the limited role `deploy` to its own stacks: its specifications may contain nothing that
 * reaches a node's host or another stack. Every field of a specification has a rule, so the compiler demands a decision
 * for each new field. A rule returns what is always forbidden, and the resources whose owner the caller must still
 * check.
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
import { secretsOfRoute, type SecretName } from '../route/secrets.js';
import { localVolumes } from '../service/local-volumes.js';
import { isCovered } from '../stack/backup.js';

/** The kinds of resources that an administrator can share with a user (`--share KIND:NAME`). */
export const SHARED_KINDS = ['network', 'secret', 'config', 'volume', 'port', 'host', 'target'] as const;

/** A resource that a specification refers to. Only the store knows which stack owns the resource. */
export interface Use {
  kind: Exclude<(typeof SHARED_KINDS)[number], 'host'> | 'service';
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

/** Either a violation, which is never allowed (a text such as "adds capabilities"), or the use of a resource. */
export type Finding = string | Use;

type Rule<Value> = (value: Value, spec: ServiceSpec) => readonly Finding[];
type Rules<Message> = { readonly [Key in keyof Message]-?: Rule<Message[Key]> };

const harmless = (): Finding[] => [];
const refusedIf = (isSo: boolean, what: string): Finding[] => (isSo ? [what] : []);
const isSet = (value: object | string | boolean): boolean =>
  typeof value === 'object' ? Object.keys(value).length > 0 : Boolean(value);
const refused =
  (what: string) =>
  (value: object | string | boolean): Finding[] =>
    refusedIf(isSet(value), what);
const oneOf =
  (key: string, ...allowed: string[]) =>
  (value: string): Finding[] =>
    refusedIf(value !== '' && !allowed.includes(value), `has "${key}: ${value}"`);

function findings<Message extends object>(rules: Rules<Message>, message: Message, spec: ServiceSpec): Finding[] {
  return (Object.keys(rules) as (keyof Message)[]).flatMap((key) => rules[key](message[key], spec));
}

/** Other log drivers can write to any socket of the host, or send the host's files elsewhere. */
const LOG_DRIVERS = ['json-file', 'local', 'journald', 'none'];
const TMPFS_OPTION = /^(ro|rw|(no)?exec|nosuid|nodev|noatime|(uid|gid|mode|size|nr_inodes)=\w+%?)$/;

const CONTAINER: Rules<ContainerSpec> = {
  image: harmless,
  command: harmless,
  args: harmless,
  hostname: harmless,
  domainname: harmless,
  env: harmless,
  dir: harmless,
  user: harmless,
  groups: harmless,
  tty: harmless,
  open_stdin: harmless,
  read_only: harmless,
  stop_signal: harmless,
  stop_grace_period: harmless,
  healthcheck: harmless,
  init: harmless,
  hosts: harmless,
  dns_config: harmless,
  capability_drop: harmless,
  ulimits: harmless,
  shm_size: harmless,
  pull_options: harmless,
  never_pull: harmless,
  variables: harmless, // no service may refer to another stack's variables
  project_mounts: harmless, // files come from its own stack; volumes are checked in `mounts`

  labels: (labels) => ofLabels(labels),
  mounts: (mounts, { name }) => mounts.flatMap((mount) => ofMount(mount, name)),
  secrets: (all) => all.map(ofSecret),
  configs: (all) => all.map(({ config_id: id, config_name: name }) => ({ kind: 'config', id, name })),
  privileges: (privileges) => {
    const { se_linux_context: selinux, seccomp, app_armor: apparmor } = privileges ?? {};
    const isDefault = (!seccomp || seccomp.mode === 'seccomp_default') && apparmor?.mode !== 'apparmor_disabled';
    return refusedIf(Boolean(selinux) || !isDefault, 'changes seccomp, AppArmor or SELinux');
  },
  sysctls: (all) => Object.keys(all).flatMap((key) => refusedIf(!/^net(\.[\w-]+)+$/.test(key), `sets ${key}`)),
  oom_score_adj: (score) => refusedIf(score < 0, 'has an oom_score_adj below 0'),
  capability_add: refused('adds capabilities'),
  privileged: refused('is privileged'),
  devices: refused('uses devices'),
  device_cgroup_rules: refused('uses devices'),
  device_requests: refused('uses devices'),
  pid_mode: oneOf('pid'),
  ipc_mode: oneOf('ipc', 'none', 'private', 'shareable'),
  userns_mode: oneOf('userns_mode'),
  cgroupns_mode: oneOf('cgroup', 'private'),
  cgroup_parent: oneOf('cgroup_parent'),
  runtime: oneOf('runtime'),
  storage_opt: refused('has storage_opt'),
  annotations: refused('has annotations, which runtimes take as settings'),
};

const TASK: Rules<TaskSpec> = {
  restart_policy: harmless,
  placement: harmless,
  force_update: harmless,
  ready: harmless,

  // A task gets the ids of its generic resources in an environment variable, which GPU runtimes act on.
  resources: (resources) =>
    (resources?.reservations?.generic_resources ?? []).flatMap((each) =>
      refusedIf(/gpu/i.test((each.discrete_resource_spec ?? each.named_resource_spec)?.kind ?? ''), 'reserves a GPU'),
    ),
  container_spec: (container, spec) => findings(CONTAINER, container, spec),
  log_driver: (driver) => oneOf('logging.driver', ...LOG_DRIVERS)(driver?.name ?? '').concat(ofLogOptions(driver)),
  network_owner: (name) => (name === '' ? [] : [{ kind: 'service', name, isJoined: true }]),
  networks: (all, { task_template }) =>
    all.length === 0 && task_template.network_owner === ''
      ? ['has no network, and so would be in the network "bridge" of its node']
      : all.flatMap(({ target, driver_opts }) => [
          ...ofNetworkTarget(target),
          ...refusedIf(isSet(driver_opts), 'has driver_opts for a network'),
        ]),
};

const SERVICE: Rules<ServiceSpec> = {
  name: harmless,
  // With this label, the service would get the variables, files and names of the stack that the label names.
  labels: (labels) => refusedIf(STANDBY_STACK_LABEL in labels, `has the label ${STANDBY_STACK_LABEL}`),
  mode: harmless,
  update_config: harmless,
  rollback_config: harmless,
  depends_on: harmless,
  rebalance: harmless,
  networks_beside: harmless,
  schedule: harmless,
  auto_update: harmless,
  autoscale: harmless,
  sticky: harmless,
  quorum: harmless, // a quorum group never spans stacks
  canary: harmless,
  keep_logs_off: harmless,

  environment_recipe: harmless,
  /** A stack backup stops and reads each volume that it covers, and may delete the volume's backups. */
  stack_backup: (policy, spec) =>
    policy
      ? [
          { kind: 'target', name: policy.target },
          ...localVolumes(spec.task_template)
            .filter((source) => isCovered(spec, source))
            .flatMap((source) => ofPolicy(makeVolumePolicy({ source }), spec.name)),
        ]
      : [],
  task_template: (template, spec) => findings(TASK, template, spec),
  // Host names are checked against the store instead, because only new routes must avoid other stacks' hosts.
  routes: (all) => all.flatMap(secretsOfRoute).map(ofSecret),
  endpoint_spec: (endpoint) => endpoint?.ports.flatMap(ofPort) ?? [],
  volumes: (all, { name }) => all.flatMap((policy) => ofPolicy(policy, name)),
};

export const findingsOfService = (spec: ServiceSpec): Finding[] => findings(SERVICE, spec, spec);

/** Returns what is never allowed, regardless of who owns the resources that the service uses. */
export const forbiddenIn = (spec: ServiceSpec): string[] =>
  findingsOfService(spec).filter((finding) => typeof finding === 'string');

export const howToShare = (kind: string, name: string): string =>
  `An administrator can share that in a new certificate, by "swarm access add … --share ${shellQuote(`${kind}:${name}`)}"`;

/** Explains why a volume is refused that has a driver or options on a node, although its mount specifies none. */
export const withDriver = (subject: string, volume: string, node: string): { why: string; remedy: string } => ({
  why: `${subject} mounts the volume ${volume}, which has a driver or options on its node`,
  remedy: `${howToShare('volume', volume)}, or remove it by "swarm volume rm --force ${shellQuote(`${node}:${volume}`)}"`,
});

const NETWORK_OPTIONS = ['encrypted', 'com.docker.network.driver.mtu'];

/**
 * Returns what is not allowed in a network. Every node routes a network's subnet into that network, so a user who
 * chooses the subnet could capture the hosts' traffic to any address.
 */
export function faultsOfNetwork({ labels, ingress, ipam, driver_config: driver }: NetworkSpec): string[] {
  const options = Object.keys(driver?.options ?? {}).filter((key) => !NETWORK_OPTIONS.includes(key));
  return [
    ...ofLabels(labels),
    ...(ingress ? ['is an ingress network'] : []),
    ...(ipam?.configs.some((config) => Object.values(config).some(Boolean)) ? ['chooses its subnet'] : []),
    ...options.map((key) => `has the option ${key}`),
  ];
}

/** Forbids reserved labels. Agents trust them as their own markers, e.g. that a leftover volume must be removed. */
const ofLabels = (labels: Record<string, string>): string[] =>
  Object.keys(labels).flatMap((key) =>
    key.startsWith('com.docker.swarm.') || key === STANDBY_STACK_LABEL ? [`has the label ${key}`] : [],
  );

/** Without a driver name, the options go to the engine's default log driver, which could be any driver. */
const ofLogOptions = (driver: TaskSpec['log_driver']): Finding[] =>
  Object.keys(driver?.name === '' ? driver.options : {}).flatMap((key) =>
    refusedIf(!['max-size', 'max-file', 'compress', 'tag'].includes(key), `has the option ${key} for its logs`),
  );

function ofNetworkTarget(target: string): Finding[] {
  if (!isEngineNetwork(target)) return [{ kind: 'network', name: target }];
  return refusedIf(target !== 'none', `is in the network "${target}" of its node`);
}

const ofSecret = ({ secret_id: id, secret_name: name }: SecretName): Finding => ({ kind: 'secret', id, name });

const ofPort = ({ published_port: port }: PortConfig): Finding[] =>
  port === 0 ? [] : [{ kind: 'port', name: String(port) }];

function ofMount({ type, source, volume_options: volume, tmpfs_options: tmpfs }: Mount, service: string): Finding[] {
  const unknown = (tmpfs?.options ?? []).map(({ values }) => values.join('=')).filter((one) => !TMPFS_OPTION.test(one));
  if (unknown.length > 0) return unknown.map((option) => `mounts a tmpfs with the option ${option}`);
  if (type === 'tmpfs' && source === '') return [];
  if (type !== 'volume') return [`mounts ${source} of its node`];
  // With options, even the local driver can mount any folder of the host.
  const { name = '', options = {} } = volume?.driver_config ?? {};
  if (isSet(options) || !['', 'local'].includes(name)) return [`mounts the volume ${source} with a driver or options`];
  return [...ofLabels(volume?.labels ?? {}), ...(source === '' ? [] : [ofVolume(source, service)])];
}

function ofVolume(source: string, service: string): Finding {
  const [name = '', ...rest] = source
    .replace(/\{\{ *\.Service\.Name *\}\}/g, () => service)
    .split(/\{\{ *\.(?:Task\.Slot|Node\.ID) *\}\}/);
  return /^\w[\w.-]*$/.test([name, ...rest].join('1'))
    ? { kind: 'volume', name, source, isPrefix: rest.length > 0 }
    : `names the volume ${source} by a template other than .Service.Name, .Task.Slot or .Node.ID`;
}

/**
 * A volume policy may delete the volume's backups, and its commands run in the tasks of the service that it names. The
 * volume's node also gets the keys of the policy's backup target.
 */
function ofPolicy({ source, backup }: VolumePolicy, service: string): Finding[] {
  const volume = ofVolume(source, service);
  return [
    typeof volume === 'string' ? volume : { ...volume, isChanged: true },
    ...(backup?.service ? [{ kind: 'service', name: backup.service } as const] : []),
    ...(backup ? [{ kind: 'target', name: backup.target } as const] : []),
  ];
}
