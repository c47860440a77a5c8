/**
 * Flags that Docker's services lack: flags of `docker run`, with Docker's descriptions, and our own. They modify the
 * `draft` of a service's specification. On update, each flag replaces the whole old value, and "" removes the value.
 */
import { swarmError } from '../../lib/errors.js';
import { makePrivileges } from '../../proto/blank.js';
import { parseAutoscale } from './autoscale.js';
import { parseCanary } from './canary.js';
import { boolFlag, withHelpGroup, listFlag, textFlag, type FlagDefinition } from './define.js';
import { parseDevice, parseDeviceRule, parseGpus } from './device.js';
import { getContainerSpec, type ServiceDraft } from './draft.js';
import { parsePairs } from './pairs.js';
import { parseSecurityOption } from './security.js';
import { parseBytes, parseChoice } from './units.js';
import { setOnLoss, setShared } from './volume-policies.js';

/** Returns "" or one of `modes`. Throws INVALID_FIELD. */
function parseMode(flag: string, value: string, modes: readonly string[]): string {
  if (value === '' || modes.includes(value)) return value;
  throw swarmError('INVALID_FIELD', { field: flag, value, expected: `one of ${modes.join(', ')}` });
}

/** Drops empty values, so that a single empty value clears the list. */
const dropEmpty = (values: readonly string[]): readonly string[] => values.filter((value) => value !== '');

const flags: readonly FlagDefinition<ServiceDraft>[] = [
  listFlag(
    '--annotation <key=value>',
    'Add an annotation to the container (passed through to the OCI runtime)',
    (draft, values, flag) => {
      getContainerSpec(draft).annotations = parsePairs(flag, dropEmpty(values));
    },
  ),
  textFlag(
    '--auto-update <cron>',
    'When to look for a newer image of the tag, such as "0 4 * * *" (UTC). An update that fails is rolled back, unless its image has opened a store, such as a volume at /data',
    (draft, value) => {
      draft.spec.auto_update = value;
    },
  ),
  textFlag(
    '--autoscale <limits>',
    'Choose the number of replicas by their CPU use, such as "min=2,max=10,cpu=70"',
    (draft, value, flag) => {
      draft.spec.autoscale = value === '' ? null : parseAutoscale(flag, value);
    },
  ),
  textFlag(
    '--canary <settings>',
    'Try each new version beside the old one first, such as "tasks=1,promote=5m", "traffic=10%" with a route, or "tasks=all,traffic=0,promote=manual"',
    (draft, value, flag) => {
      draft.spec.canary = value === '' ? null : parseCanary(flag, value);
    },
  ),
  textFlag('--cgroup-parent <string>', 'Optional parent cgroup for the container', (draft, value) => {
    getContainerSpec(draft).cgroup_parent = value;
  }),
  textFlag('--cgroupns <string>', 'Cgroup namespace to use (host|private)', (draft, value, flag) => {
    getContainerSpec(draft).cgroupns_mode = parseMode(flag, value, ['host', 'private']);
  }),
  listFlag(
    '--device <device>',
    'Add a host device to the container (/dev/source[:/dev/target[:rwm]])',
    (draft, values, flag) => {
      getContainerSpec(draft).devices = dropEmpty(values).map((value) => parseDevice(flag, value));
    },
  ),
  listFlag('--device-cgroup-rule <rule>', 'Add a rule to the cgroup allowed devices list', (draft, values, flag) => {
    getContainerSpec(draft).device_cgroup_rules = dropEmpty(values).map((value) => parseDeviceRule(flag, value));
  }),
  textFlag('--domainname <string>', 'Container NIS domain name', (draft, value) => {
    getContainerSpec(draft).domainname = value;
  }),
  textFlag(
    '--gpus <gpu-request>',
    "GPU devices to add to the container ('all' to pass all GPUs)",
    (draft, value, flag) => {
      getContainerSpec(draft).device_requests = value === '' ? [] : [parseGpus(flag, value)];
    },
  ),
  textFlag('--ipc <string>', 'IPC mode to use (none|private|shareable|host)', (draft, value, flag) => {
    getContainerSpec(draft).ipc_mode = parseMode(flag, value, ['none', 'private', 'shareable', 'host']);
  }),
  listFlag(
    '--on-loss <[volume=]choice>',
    'What a task does if the node with its volume is lost ("wait", "restore", "empty") (default as in "swarm info")',
    (draft, values, flag) => {
      for (const value of values) setOnLoss(draft.spec, flag, value);
    },
  ),
  textFlag('--pid <string>', 'PID namespace to use (host)', (draft, value, flag) => {
    getContainerSpec(draft).pid_mode = parseMode(flag, value, ['host']);
  }),
  boolFlag('--privileged', 'Give extended privileges to the container', (draft, value) => {
    getContainerSpec(draft).privileged = value;
  }),
  textFlag(
    '--pull <string>',
    'Pull image before running ("always", "never") (default "always")',
    (draft, value, flag) => {
      getContainerSpec(draft).never_pull = parseChoice(flag, value, ['always', 'never']) === 'never';
    },
  ),
  boolFlag(
    '--keep-logs',
    'Let nodes keep the log lines for searches. --keep-logs=false also removes those that they have (default true)',
    (draft, value) => {
      draft.spec.keep_logs_off = !value;
    },
  ),
  textFlag(
    '--quorum <group|false>',
    'Stop the tasks of all services in this group one at a time, as members of a clustered store. "false": not members',
    (draft, value) => {
      const disabled = value === 'false';
      draft.spec.quorum = value === '' ? null : { group: disabled ? '' : value, disabled };
    },
  ),
  textFlag(
    '--rebalance <string>',
    'Move tasks when nodes join ("off", "on-join") (default "off")',
    (draft, value, flag) => {
      const words = ['off', 'on_join'] as const;
      draft.spec.rebalance = `rebalance_${parseChoice(flag, value, words)}`;
    },
  ),
  textFlag('--schedule <cron>', 'When to run a job, such as "0 3 * * *" (UTC) or "@daily"', (draft, value) => {
    draft.spec.schedule = value;
  }),
  textFlag('--runtime <string>', 'Runtime to use for the container', (draft, value) => {
    getContainerSpec(draft).runtime = value;
  }),
  listFlag(
    '--security-opt <list>',
    'Security Options (no-new-privileges, seccomp=, apparmor=, label=)',
    (draft, values, flag) => {
      const privileges = makePrivileges();
      for (const value of dropEmpty(values)) parseSecurityOption(flag, value, privileges, draft.readFile);
      getContainerSpec(draft).privileges = dropEmpty(values).length > 0 ? privileges : null;
    },
  ),
  listFlag(
    '--shared-volume <volume[=false]>',
    'Let all tasks use one copy of this volume, on its node. With =false, each node has its own',
    (draft, values, flag) => {
      for (const value of values) setShared(draft.spec, flag, value);
    },
  ),
  textFlag('--shm-size <bytes>', 'Size of /dev/shm', (draft, value, flag) => {
    getContainerSpec(draft).shm_size = value === '' ? 0 : parseBytes(flag, value);
  }),
  boolFlag(
    '--sticky',
    'Sticky sessions: send each client to the same task, as long as the tasks stay the same',
    (draft, value) => {
      draft.spec.sticky = value;
    },
  ),
  listFlag('--storage-opt <key=value>', 'Storage driver options for the container', (draft, values, flag) => {
    getContainerSpec(draft).storage_opt = parsePairs(flag, dropEmpty(values));
  }),
  textFlag('--userns <string>', 'User namespace to use (host)', (draft, value, flag) => {
    getContainerSpec(draft).userns_mode = parseMode(flag, value, ['host']);
  }),
];

export const EXTENDED_FLAGS_HEADING = "Options that Docker's services lack:";
export const extendedFlags: readonly FlagDefinition<ServiceDraft>[] = withHelpGroup(EXTENDED_FLAGS_HEADING, flags);
