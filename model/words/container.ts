/**
 * Formats a ContainerSpec as a flat list of settings with the keys and units of a stack file, so that a deploy's dry
 * run and the event history can show differences.
 *
 * `message({…})` maps each field of a protobuf message to a formatter, and `at(key, formatter)` gives the field its key
 * in a stack file. `always` shows even a zero value, `hidden` shows nothing, `named` shows each list item under its own
 * name, and `mapping` shows a map without the given keys. A setting's `exact` is its whole value, if `text` leaves
 * something out.
 */
import type { VariableReference } from '../../proto/gen/swarm/v1/VariableReference.js';
import { STACK_LABEL } from '../labels.js';
import type { ConfigReference } from '../../proto/gen/swarm/v1/ConfigReference.js';
import type { ContainerSpec } from '../../proto/gen/swarm/v1/ContainerSpec.js';
import type { Driver } from '../../proto/gen/swarm/v1/Driver.js';
import type { FileTarget } from '../../proto/gen/swarm/v1/FileTarget.js';
import type { Mount } from '../../proto/gen/swarm/v1/Mount.js';
import type { Privileges } from '../../proto/gen/swarm/v1/Privileges.js';
import type { ProjectMount } from '../../proto/gen/swarm/v1/ProjectMount.js';
import type { SecretReference } from '../../proto/gen/swarm/v1/SecretReference.js';
import { parseVariableSecretName } from '../variables/names.js';
import {
  always,
  alwaysDuration,
  at,
  duration,
  hidden,
  formatInline,
  list,
  mapping,
  message,
  named,
  permissions,
  toSetting,
  shortenDigests,
  size,
  prefixPaths,
  withDefault,
  type SettingFormatter,
  type StackFileSetting,
} from './formatters.js';

export const createDriverFormat = (optionsKey: string): SettingFormatter<Driver> =>
  message<Driver>({ name: at('driver'), options: at(optionsKey, mapping()) });

/** A name without a value removes the image's variable. */
const environmentFormat: SettingFormatter<readonly string[]> = (variables) =>
  variables.flatMap((variable) => {
    const [, name = variable, value = null] = /^([^=]*)=(.*)$/s.exec(variable) ?? [];
    return prefixPaths([name], always(value));
  });

const mountFieldsFormat = message<Mount>({
  target: hidden,
  source: at('source'),
  type: at('type', withDefault('volume', always)),
  bind_options: at('bind', message({ create_mountpoint: at('create_host_path') })),
  volume_options: at(
    'volume',
    message({
      no_copy: at('nocopy'),
      labels: at('labels', mapping(STACK_LABEL)),
      driver_config: createDriverFormat('driver_opts'),
    }),
  ),
  tmpfs_options: at(
    'tmpfs',
    message({
      size_bytes: at('size', size),
      mode: at('mode', withDefault(0, permissions)),
      options: at(
        'options',
        list(({ values }) => formatInline(values.join('='))),
      ),
    }),
  ),
});

/** An anonymous volume has no settings but its target, so it needs a text of its own. */
const mountFormat: SettingFormatter<Mount> = (mount) => [
  ...(mount.source === '' && mount.type === 'volume' ? toSetting('anonymous') : []),
  ...mountFieldsFormat(mount),
];

/**
 * A file or folder that a deploy uploads from the user's project (the folder with the stack file). `digest` identifies
 * its content. Its volume counts as data even before a task writes to it if the volume began without project files
 * (`is_data`), or if another service mounts it too or it had data before the first deploy (`is_bound`).
 */
const projectMountFormat = message<ProjectMount>({
  target: hidden,
  path: at('source', always),
  digest: at('files', (digest) => (digest === '' ? [] : [{ path: [], text: digest.slice(0, 12), exact: digest }])),
  is_data: at('data'),
  is_bound: at('bound'),
});

const fileFormat = message<FileTarget>({
  name: hidden,
  uid: at('uid', withDefault('0', always)),
  gid: at('gid', withDefault('0', always)),
  mode: at('mode', withDefault(0o444, permissions)),
});

/** The id matters only if another object has taken the same name. An object that the plan creates has no id yet. */
const formatReference = (name: string, id: string): StackFileSetting[] => [
  { path: [], text: formatInline(name), exact: `${formatInline(name)} (id ${id || 'not known yet'})` },
];

const secretFormat: SettingFormatter<SecretReference> = ({ secret_name, secret_id, ...fields }) => [
  ...formatReference(secret_name, secret_id),
  ...message<typeof fields>({ file: fileFormat })(fields),
];
const configFormat: SettingFormatter<ConfigReference> = ({ config_name, config_id, ...fields }) => [
  ...formatReference(config_name, config_id),
  ...message<typeof fields>({ file: fileFormat })(fields),
];

/**
 * A variable whose value the cluster stores for the stack, in a secret for each version. `in_files`: the value is also
 * filled into the task's secrets or configs.
 */
const storedValueFormat: SettingFormatter<VariableReference> = ({ secret_name, secret_id, in_files }) => [
  {
    path: [],
    text: `version ${parseVariableSecretName(secret_name)?.version ?? 0}`,
    exact: `${formatInline(secret_name)} (id ${secret_id}${in_files ? ', also in files' : ''})`,
  },
];

const privilegesFormat = message<Privileges>({
  no_new_privileges: at('no-new-privileges'),
  se_linux_context: at('label'),
  seccomp: at('seccomp', message({ mode: (mode) => toSetting(mode.replace('seccomp_', '')) })),
  app_armor: at('apparmor', message({ mode: (mode) => toSetting(mode.replace('apparmor_', '')) })),
});

export const containerFormat = message<ContainerSpec>({
  image: at('image', (image) => [{ path: [], text: shortenDigests(formatInline(image)), exact: formatInline(image) }]),
  command: at('entrypoint'),
  args: at('command'),
  env: at('environment', environmentFormat),
  variables: at(
    'stored',
    named(({ name }) => name, storedValueFormat),
  ),
  labels: at('labels', mapping(STACK_LABEL)),
  dir: at('working_dir'),
  groups: at('group_add'),
  open_stdin: at('stdin_open'),
  mounts: at(
    'volumes',
    named(({ target }) => target, mountFormat),
  ),
  project_mounts: at(
    'volumes',
    named(({ target, path }) => target || path, projectMountFormat),
  ),
  secrets: at(
    'secrets',
    named(({ file }) => file?.name ?? '', secretFormat),
  ),
  configs: at(
    'configs',
    named(({ file }) => file?.name ?? '', configFormat),
  ),
  healthcheck: at(
    'healthcheck',
    message({
      test: at('test'),
      interval: at('interval', duration),
      timeout: at('timeout', duration),
      start_period: at('start_period', duration),
      start_interval: at('start_interval', duration),
    }),
  ),
  stop_grace_period: at('stop_grace_period', alwaysDuration),
  init: at('init', always),
  privileges: at('security_opt', privilegesFormat),
  hosts: at(
    'extra_hosts',
    list((line) => formatInline(line.replace(/^(\S+) (\S+)$/, '$2:$1'))),
  ),
  dns_config: message({ nameservers: at('dns'), search: at('dns_search'), options: at('dns_opt') }),
  sysctls: at('sysctls', mapping()),
  capability_add: at('cap_add'),
  capability_drop: at('cap_drop'),
  ulimits: at(
    'ulimits',
    named(({ name }) => name, message({ name: hidden, soft: at('soft', always), hard: at('hard', always) })),
  ),
  devices: at(
    'devices',
    list((device) => formatInline(`${device.path_on_host}:${device.path_in_container}:${device.cgroup_permissions}`)),
  ),
  device_requests: at('deploy.resources.reservations.devices'),
  pid_mode: at('pid'),
  ipc_mode: at('ipc'),
  cgroupns_mode: at('cgroup'),
  shm_size: at('shm_size', size),
  storage_opt: at('storage_opt', mapping()),
  annotations: at('annotations', mapping()),
  never_pull: at('pull_policy', (never) => (never ? toSetting('never') : [])),
  pull_options: hidden, // contains a password
});
