/**
 * The flags that have the same meaning in `service create` and `service update`. Each flag changes a `ServiceDraft`,
 * which holds the specification that the command is building. The `ensure…` functions return a part of that
 * specification, and create it if it is missing.
 */
import { extendedFlags } from './extended-flags.js';
import { makeDriver } from '../../proto/blank.js';
import { containerFlags, healthFlags } from './container-flags.js';
import { listFlag, textFlag, type FlagDefinition } from './define.js';
import {
  ensureEndpointSpec,
  ensureLogDriver,
  ensurePlacement,
  ensureRequirements,
  ensureResources,
  ensureRestartPolicy,
  ensureRolloutConfig,
  type ServiceDraft,
} from './draft.js';
import { parsePairs } from './pairs.js';
import { parseBytes, parseCount, parseCpus, parseDuration, parseMemory, parseRatio, parseChoice } from './units.js';
import { readyFlags } from './ready-flags.js';

const resourceFlags: readonly FlagDefinition<ServiceDraft>[] = [
  ...(['limits', 'reservations'] as const).flatMap((kind): FlagDefinition<ServiceDraft>[] => {
    const [verb, Verb] = kind === 'limits' ? ['limit', 'Limit'] : ['reserve', 'Reserve'];
    return [
      textFlag(`--${verb}-cpu <decimal>`, `${Verb} CPUs`, (draft, value, flag) => {
        ensureResources(draft, kind).nano_cpus = parseCpus(flag, value);
      }),
      textFlag(`--${verb}-memory <bytes>`, `${Verb} Memory`, (draft, value, flag) => {
        ensureResources(draft, kind).memory_bytes = parseMemory(flag, value);
        // swap can only be limited together with memory
        if (kind === 'limits' && parseMemory(flag, value) === 0) delete ensureRequirements(draft).swap_bytes;
      }),
    ];
  }),
  textFlag('--limit-pids <int>', 'Limit maximum number of processes (default 0 = unlimited)', (draft, value, flag) => {
    ensureResources(draft, 'limits').pids = parseCount(flag, value);
  }),
  textFlag('--memory-swap <bytes>', 'Swap Bytes (-1 for unlimited)', (draft, value, flag) => {
    ensureRequirements(draft).swap_bytes = value === '-1' ? -1 : parseBytes(flag, value);
  }),
  textFlag(
    '--memory-swappiness <int>',
    'Tune memory swappiness (0-100), -1 to reset to default (default -1)',
    (draft, value, flag) => {
      ensureRequirements(draft).memory_swappiness = value === '-1' ? -1 : parseCount(flag, value);
    },
  ),
];

const restartFlags: readonly FlagDefinition<ServiceDraft>[] = [
  textFlag(
    '--restart-condition <string>',
    'Restart when condition is met ("none", "on-failure", "any") (default "any")',
    (draft, value, flag) => {
      ensureRestartPolicy(draft).condition = parseChoice(flag, value, ['any', 'none', 'on_failure']);
    },
  ),
  textFlag(
    '--restart-delay <duration>',
    'Delay between restart attempts (ns|us|ms|s|m|h) (default 5s)',
    (draft, value, flag) => {
      ensureRestartPolicy(draft).delay = parseDuration(flag, value);
    },
  ),
  textFlag('--restart-max-attempts <uint>', 'Maximum number of restarts before giving up', (draft, value, flag) => {
    ensureRestartPolicy(draft).max_attempts = parseCount(flag, value);
  }),
  textFlag(
    '--restart-window <duration>',
    'Window used to evaluate the restart policy (ns|us|ms|s|m|h)',
    (draft, value, flag) => {
      ensureRestartPolicy(draft).window = parseDuration(flag, value);
    },
  ),
];

/** Docker's descriptions differ between the --update-* and the --rollback-* flags. */
const ROLLOUT_HELP = {
  update: {
    delay: 'Delay between updates',
    failureRate: 'an update',
    order: 'Update order',
    parallelism: 'Maximum number of tasks updated simultaneously (0 to update all at once)',
    actions: ['pause', 'continue', 'rollback'],
  },
  rollback: {
    delay: 'Delay between task rollbacks',
    failureRate: 'a rollback',
    order: 'Rollback order',
    parallelism: 'Maximum number of tasks rolled back simultaneously (0 to roll back all at once)',
    actions: ['pause', 'continue'],
  },
} as const;

/**
 * Defines the --update-* or the --rollback-* flags. Choosing start-first or stop-first clears `order_unset`, so that
 * the cluster's default does not override the user's choice.
 */
function defineRolloutFlags(kind: keyof typeof ROLLOUT_HELP): FlagDefinition<ServiceDraft>[] {
  const help = ROLLOUT_HELP[kind];
  const actionList = help.actions.map((action) => `"${action}"`).join(', ');
  return [
    textFlag(`--${kind}-delay <duration>`, `${help.delay} (ns|us|ms|s|m|h) (default 0s)`, (draft, value, flag) => {
      ensureRolloutConfig(draft, kind).delay = parseDuration(flag, value);
    }),
    textFlag(
      `--${kind}-failure-action <string>`,
      `Action on ${kind} failure (${actionList}) (default "pause")`,
      (draft, value, flag) => {
        ensureRolloutConfig(draft, kind).failure_action = parseChoice(flag, value, ROLLOUT_HELP.update.actions);
      },
    ),
    textFlag(
      `--${kind}-max-failure-ratio <float>`,
      `Failure rate to tolerate during ${help.failureRate} (default 0)`,
      (draft, value, flag) => {
        ensureRolloutConfig(draft, kind).max_failure_ratio = parseRatio(flag, value);
      },
    ),
    textFlag(
      `--${kind}-monitor <duration>`,
      `Duration after each task ${kind} to monitor for failure (ns|us|ms|s|m|h) (default 5s) (and the time that checks need to fail)`,
      (draft, value, flag) => {
        ensureRolloutConfig(draft, kind).monitor = parseDuration(flag, value);
      },
    ),
    textFlag(
      `--${kind}-order <string>`,
      `${help.order} ("start-first", "stop-first") (default "stop-first") ("start-first" if it is stateless, with a route, or a port and a check)`,
      (draft, value, flag) => {
        const order = parseChoice(flag, value, ['stop_first', 'start_first']);
        Object.assign(ensureRolloutConfig(draft, kind), { order, order_unset: false });
      },
    ),
    textFlag(`--${kind}-parallelism <uint>`, `${help.parallelism} (default 1)`, (draft, value, flag) => {
      Object.assign(ensureRolloutConfig(draft, kind), {
        parallelism: parseCount(flag, value),
        parallelism_unset: false,
      });
    }),
  ];
}

const serviceFlags: readonly FlagDefinition<ServiceDraft>[] = [
  textFlag('--endpoint-mode <string>', 'Endpoint mode (vip or dnsrr) (default "vip")', (draft, value, flag) => {
    ensureEndpointSpec(draft).mode = parseChoice(flag, value, ['vip', 'dnsrr']);
  }),
  textFlag('--log-driver <string>', 'Logging driver for service', (draft, value) => {
    // drops the old options, which belong to the old driver
    draft.spec.task_template.log_driver = makeDriver({ name: value });
  }),
  listFlag('--log-opt <list>', 'Logging driver options', (draft, values, flag) => {
    ensureLogDriver(draft).options = parsePairs(flag, values);
  }),
  textFlag(
    '--replicas-max-per-node <uint>',
    'Maximum number of tasks per node (default 0 = unlimited)',
    (draft, value, flag) => {
      ensurePlacement(draft).max_replicas = parseCount(flag, value);
    },
  ),
];

/** `extendedFlags` are the options that Docker's services lack, and `readyFlags` configure the readiness check. */
export const commonFlags: readonly FlagDefinition<ServiceDraft>[] = [
  ...containerFlags,
  ...healthFlags,
  ...resourceFlags,
  ...restartFlags,
  ...serviceFlags,
  ...defineRolloutFlags('update'),
  ...defineRolloutFlags('rollback'),
  ...extendedFlags,
  ...readyFlags,
];
