/**
 * Converts our protobuf messages to the JSON of the Docker Engine API, which scripts read from `inspect`. The tree is
 * the same, with the API's spelling of names and enumerations. The mapping is mechanical, and all exceptions are listed
 * here. `npm run compare:stacks` compares the result with a real engine.
 */

const IRREGULAR_NAMES: Readonly<Record<string, string>> = {
  id: 'ID',
  uid: 'UID',
  gid: 'GID',
  nano_cpus: 'NanoCPUs',
  service_id: 'ServiceID',
  node_id: 'NodeID',
  cluster_id: 'ClusterID',
  container_id: 'ContainerID',
  secret_id: 'SecretID',
  config_id: 'ConfigID',
  network_id: 'NetworkID',
  virtual_ips: 'VirtualIPs',
  host_ip: 'HostIP',
  ipv6_enabled: 'IPv6Enabled',
  ipam: 'IPAM',
  ipam_options: 'IPAMOptions',
  ip_range: 'IPRange',
  device_ids: 'DeviceIDs',
  pid: 'PID',
  os: 'OS',
  tty: 'TTY',
  tls: 'TLS',
  root_ca: 'RootCA',
  dns_config: 'DNSConfig',
  se_linux_context: 'SELinuxContext',
  has_driver: 'Shared', // scripts read this name from `volume inspect`
};
/** Maps whose keys are user data rather than field names, and so are not converted. */
const MAP_FIELDS = new Set([
  'labels',
  'templates',
  'local_keys',
  'service_labels',
  'left',
  'failed_nodes',
  'options',
  'sysctls',
  'storage_opt',
  'annotations',
  'driver_opts',
]);
/** Enumerations whose values contain dashes in the API. */
const DASHED_ENUMS = new Set(['condition', 'order']);
/** Fields whose values lose their ENUM_PREFIX in the API. */
const ENUM_FIELDS = new Set(['mode', 'rebalance', ...DASHED_ENUMS]);
/** Prefixes of our enumeration values. protobuf needs them to tell apart the values of one scope. */
export const ENUM_PREFIX = /^(seccomp|apparmor|rebalance)_/;
/**
 * Names of protobuf fields, from any message, that are also omitted if they are zero, false or an empty map. Docker's
 * API either omits them too, or lacks them.
 */
const OMITTED_AT_ZERO = new Set([
  'oom_score_adj',
  'sysctls',
  'privileged',
  'never_pull',
  'project_mounts',
  'variables',
  'shm_size',
  'storage_opt',
  'annotations',
  'driver_opts',
  'rebalance',
  'reapplied',
  'stopped',
  'sticky',
  'quorum',
  'keep_logs_off',
  'stack_backup',
  'backup_opt_out',
  'backup_key',
  'recovery_key',
  'worker_copy_failures',
  'lost_manager_id',
  'succeeded_at',
  'holder_ids',
  'unsaved_at',
  'has_base_backups',
  'skip',
  'env_file_dialect',
  'recovery_keys',
  'network_owner',
  'canary',
  'networks_beside',
  'former_manager',
  'undated',
  'has_left',
  'tests_paths',
  'data_path_mtu',
  'on_loss',
  'restore_after',
  'restore_max_age',
  'is_too_old',
  'has_other_data',
  'upload_since',
  'upload_bytes',
  'unpruned_bytes',
  'shared_by_tasks',
  'separate_copies',
  'same_dump',
  'load_offline',
  'standby',
  'promotion',
  'former_id',
  'creator',
  'alert_delay',
  'max_pause',
  'max_freeze',
  'last_freeze',
  'method',
  'not_ready',
  'extension',
  'from_label',
  'idle_timeout',
  'log_requests',
  'strip_path',
  'hold_off',
  'compress',
  'order_unset',
  'parallelism_unset',
  'retry',
  'oom_kills',
]);
/** What counts as zero. The strings are the default values of enumerations. */
const ZERO_VALUES: readonly unknown[] = [0, false, 'rebalance_off', 'inherit', 'unset', 'docker_stack'];

/**
 * Names of internal protobuf fields, from any message, which only our own code reads. Users see the status messages
 * that are derived from them.
 */
const NEVER_SHOWN = new Set([
  'reason_code',
  'awaited_services',
  'run_skipped',
  'former_routes',
  'stack_revision',
  'excused',
  'volume_marks',
  'confinement',
  'unapproved_hosts',
  'pulled_images',
  'driver_volumes',
  'written_volumes',
  'anonymous_volumes',
  'reused_volumes',
  'written_anonymous_volumes',
  'extra_start_time',
  'first_start_time',
  'start_overrun',
  'checks_ports',
  'shares_tmpfs',
  'default_hostname',
  'restored_hostnames',
  'shared_volumes',
  'docker_semantics',
  'separate_volumes',
  'awaits_port',
  'reports_listener',
  'listener',
  'quick_checks',
  'unconfirmed',
  'head_start',
  'passed_quick_checks',
  'watched_services',
  'move_failure',
  'awaited_member',
  'prepared_ahead',
  'expects_image',
  'data_epoch',
  'data_switch',
  'gives_up_no_data',
  'former_services',
  'former_name',
  'database_mounts',
  'accept_older_data',
  'consents',
  'write_records',
  'backups_evicted_at',
  'oom_killed_at',
  'host_reachable',
  'presence',
  'lost_images',
  'system_images',
  'unsurveyed_nodes',
  'unsearched_nodes',
  'private_copy_nodes',
  'content_id',
  'is_backup_due',
  'target_disk',
  'round',
  'previous_set',
  'base_set',
  'last_outage',
  'log_purges',
  'shares',
  'maintenance',
]);

/**
 * Whether a field is left out, as with the API's "omitempty". Zero and false stay, since they
 * mean something for many fields.
 */
function shouldOmit(name: string, value: unknown): boolean {
  if (value === null || value === undefined || value === '') return true;
  if (Array.isArray(value) || value instanceof Uint8Array) return value.length === 0;
  if (!OMITTED_AT_ZERO.has(name)) return false;
  return ZERO_VALUES.includes(value) || (typeof value === 'object' && Object.keys(value).length === 0);
}

export function toApiJson(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(toApiJson);
  if (value instanceof Uint8Array) return Buffer.from(value).toString('base64');
  if (typeof value !== 'object' || value === null) return value;
  if (isStringList(value)) return value.values;
  const fields: Record<string, unknown> = {};
  for (const [name, field] of Object.entries(value)) {
    if (shouldOmit(name, field) || NEVER_SHOWN.has(name)) continue;
    fields[toApiName(name)] = toApiValue(name, field);
  }
  return fields;
}

/** Like toApiJson, but keeps all top-level fields, since a template must not fail only because a field is empty. */
export function toTemplateValue(object: object): object {
  const emptyFields = Object.entries(object).filter(([name, field]) => shouldOmit(name, field));
  return Object.assign(
    Object.fromEntries(emptyFields.map(([name, field]) => [toApiName(name), field])),
    toApiJson(object),
  );
}

export const toApiName = (name: string): string => IRREGULAR_NAMES[name] ?? toPascalCase(name);

function toApiValue(name: string, value: unknown): unknown {
  if (MAP_FIELDS.has(name) && !Array.isArray(value)) return value;
  if (typeof value !== 'string') return toApiJson(value);
  const enumValue = ENUM_FIELDS.has(name) ? value.replace(ENUM_PREFIX, '') : value;
  return DASHED_ENUMS.has(name) ? enumValue.replaceAll('_', '-') : enumValue;
}

/**
 * Whether this is a StringList: the wrapper for the inner list of a list of lists, which protobuf cannot express
 * directly.
 */
function isStringList(value: object): value is { values: string[] } {
  return 'values' in value && Array.isArray(value.values) && Object.keys(value).length === 1;
}

/**
 * Caches converted field names, because a long list repeats the same few names thousands of times. The cache is
 * bounded, since it never holds a user's keys.
 */
const pascalCaseCache = new Map<string, string>();

function toPascalCase(name: string): string {
  const cached = pascalCaseCache.get(name);
  if (cached !== undefined) return cached;
  const result = name
    .split('_')
    .map((word) => word.charAt(0).toUpperCase() + word.slice(1))
    .join('');
  pascalCaseCache.set(name, result);
  return result;
}
