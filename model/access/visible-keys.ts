/**
 * Hides sensitive values in diffs and in entries of the timeline, where a specification appears as the keys of a stack
 * file with their values. hiding.ts hides the same values in whole objects.
 */
import { HIDDEN } from '../../lib/hidden.js';
import type { TimelineEntry } from '../../proto/gen/swarm/v1/TimelineEntry.js';
import type { Role } from '../../proto/rpc/caller.js';

/**
 * The stack file keys (see model/words) whose values every user role may see. Keys that begin with `x-` are this
 * project's extensions of the Compose format. `*` matches one name. All other keys are hidden, including any that is
 * added later. Environment variables, commands, labels and driver options are left out on purpose: people put passwords
 * there.
 */
// prettier-ignore
const VISIBLE_KEYS = [
  // Container settings
  'image', 'platform', 'pull_policy', 'hostname', 'domainname', 'working_dir', 'user', 'group_add', 'tty', 'stdin_open',
  'read_only', 'init', 'stop_signal', 'stop_grace_period', 'extra_hosts', 'dns', 'dns_search', 'dns_opt', 'sysctls.*',
  'cap_add', 'cap_drop', 'privileged', 'security_opt.(no-new-privileges|seccomp|apparmor)', 'ulimits.*.(soft|hard)',
  'devices', 'device_cgroup_rules', 'pid', 'ipc', 'userns_mode', 'cgroup', 'cgroup_parent', 'runtime', 'shm_size',
  'oom_score_adj', 'memswap_limit', 'mem_swappiness', 'logging.driver', 'forced restarts',
  'healthcheck.(interval|timeout|retries|start_period|start_interval)',
  'x-ready.(port|interval|timeout|retries|start_period)',
  // Ports, networks, dependencies, secrets and volumes
  'ports', 'network_mode', 'networks', 'networks.*.aliases', 'depends_on.*', 'depends_on.*.required',
  '(secrets|configs|stored).*', '(secrets|configs).*.(uid|gid|mode)',
  'volumes.*', 'volumes.*.(source|type|read_only|consistency|x-on-loss|x-shared|x-standby)', 'volumes.*.(bind|tmpfs).*',
  'volumes.*.volume.(nocopy|subpath|driver)', 'volumes.*.x-on-loss.(after|max_age)',
  'volumes.*.x-backup.(to|schedule|test_schedule|method|service|max_pause|max_freeze|max_log_size|timeout)', 'volumes.*.x-backup.keep.*',
  'volumes.*.x-backup.(same_dump|load_offline)',
  'x-backup', 'x-backup.(to|schedule|test_schedule|method|max_pause|max_freeze|timeout|excluded)', 'x-backup.keep.*',
  // Deployment settings
  'deploy.(mode|replicas|max_concurrent|endpoint_mode|x-rebalance|x-schedule|x-auto-update|x-sticky|x-quorum|x-keep-logs)',
  'deploy.(placement|restart_policy|update_config|rollback_config|x-autoscale|x-canary|x-route).*',
  'deploy.resources.(limits|reservations).(cpus|memory|pids|generic_resources)',
  // Network settings
  'driver', 'internal', 'attachable', 'ingress', 'enable_ipv6', 'ipam.driver',
  // Settings of nodes, backup targets and the cluster
  'name', 'version', 'engine_version', 'region', 'managers_schedule', 'managers_keep.*',
  'down_after', 'default_backups_off',
  'task_history_limit', 'dispatcher_heartbeat', 'alert_delay', 'cert_expiry', 'autolock', 'on_loss', 'feature_level',
  'proxy_image', 'proxy_trusted', 'acme_profile', 'keep_logs', 'keep_logs_size', 'keep_logs_off',
];

/** The two forms of a name within a key: `.name` and `[name]`. */
const NAME_PATTERN = String.raw`(\.[\w-]+|\[[^\]]*\])`;
const VISIBLE_KEY_PATTERN = new RegExp(
  `^(${VISIBLE_KEYS.map((key) => key.replace(/\.\*?/g, (part) => (part === '.' ? '\\.' : NAME_PATTERN))).join('|')})$`,
);

export const canSeeValue = (role: Role, key: string): boolean => role === 'admin' || VISIBLE_KEY_PATTERN.test(key);

/** One changed key in a diff of specifications, or in a timeline entry. */
export interface KeyChange {
  key: string;
  old?: string | null;
  new?: string | null;
}

/** Hides the values that the role may not see. The keys stay visible, and so does whether a side is unset. */
export function hideDifferenceValues<Difference extends KeyChange>(
  role: Role,
  differences: readonly Difference[],
): Difference[] {
  return differences.map((difference) =>
    canSeeValue(role, difference.key)
      ? difference
      : {
          ...difference,
          ...(typeof difference.old === 'string' && { old: HIDDEN }),
          ...(typeof difference.new === 'string' && { new: HIDDEN }),
        },
  );
}

/** The command that a user has run in a task, and a tool's error about a backup target. */
const ADMIN_FACTS: ReadonlySet<string> = new Set(['command', 'raw_error']);

/**
 * Hides what only an administrator may see in a timeline entry. `facts` are the entry's details, and `event` is its
 * form as a Docker event. Call this before the entry is formatted: the formatted text quotes the facts.
 */
export function hideEntryValues<Entry extends TimelineEntry>(entry: Entry): Entry {
  const facts = Object.fromEntries(Object.entries(entry.facts).filter(([key]) => !ADMIN_FACTS.has(key)));
  return { ...entry, facts, event: null, differences: hideDifferenceValues('view', entry.differences) };
}

export const hideEntryUnlessAdmin = <Entry extends TimelineEntry>(role: Role, entry: Entry): Entry =>
  role === 'admin' ? entry : hideEntryValues(entry);
