/**
 * The flags of the readiness check, whose failure keeps traffic away from a task. On update, each flag changes only its
 * own setting.
 */
import { swarmError } from '../../lib/errors.js';
import { formatDuration } from '../../lib/units.js';
import { READY_DEFAULTS } from '../../model/service/ready-check.js';
import { makeReadyCheck } from '../../proto/blank.js';
import type { ReadyCheck } from '../../proto/types.js';
import { EXTENDED_FLAGS_HEADING } from './extended-flags.js';
import { boolFlag, withHelpGroup, textFlag, type FlagDefinition } from './define.js';
import type { ServiceDraft } from './draft.js';
import { parseCount, parseDuration } from './units.js';

const ensureReadyCheck = ({ spec }: ServiceDraft): ReadyCheck => (spec.task_template.ready ??= makeReadyCheck());

const durationFlag = (
  key: 'interval' | 'timeout' | 'start_period',
  description: string,
): FlagDefinition<ServiceDraft> =>
  textFlag(
    `--ready-${key.replace('_', '-')} <duration>`,
    `${description} (ms|s|m|h) (default ${formatDuration(READY_DEFAULTS[key])})`,
    (draft, value, flag) => {
      ensureReadyCheck(draft)[key] = parseDuration(flag, value);
    },
  );

const commandFlag = textFlag<ServiceDraft>(
  '--ready-cmd <string>',
  'Readiness check: a command that exits with 0 while the task can serve',
  (draft, value) => {
    Object.assign(ensureReadyCheck(draft), {
      command: value.trim() === '' ? [] : ['sh', '-c', value],
      path: '',
      port: 0,
    });
  },
);
const pathFlag = textFlag<ServiceDraft>(
  '--ready-path <path>',
  'Readiness check: an HTTP path that returns 2xx while the task can serve, such as /healthz',
  (draft, value) => {
    Object.assign(ensureReadyCheck(draft), { path: value.trim(), command: [] });
  },
);
const settingFlags: readonly FlagDefinition<ServiceDraft>[] = [
  commandFlag,
  durationFlag('interval', 'Time between readiness checks'),
  pathFlag,
  textFlag('--ready-port <port>', 'Port for --ready-path (default the only target port)', (draft, value, flag) => {
    ensureReadyCheck(draft).port = parseCount(flag, value);
  }),
  textFlag(
    '--ready-retries <int>',
    `Consecutive failures after which a task is not ready (default ${READY_DEFAULTS.retries})`,
    (draft, value, flag) => {
      ensureReadyCheck(draft).retries = parseCount(flag, value);
    },
  ),
  durationFlag('start_period', 'Time within which a new task must become ready'),
  durationFlag('timeout', 'Maximum time for one readiness check'),
];
const noReadyFlag = boolFlag<ServiceDraft>('--no-ready', 'Remove the readiness check', (draft) => {
  draft.spec.task_template.ready = null;
});

export const readyFlags: readonly FlagDefinition<ServiceDraft>[] = withHelpGroup(EXTENDED_FLAGS_HEADING, [
  ...settingFlags,
  noReadyFlag,
]);

/** Throws USAGE for conflicting flags. */
export function checkReadyFlags(isGiven: (flag: FlagDefinition<ServiceDraft>) => boolean): void {
  if (isGiven(noReadyFlag) && settingFlags.some(isGiven))
    throw swarmError('USAGE', { why: '--no-ready conflicts with --ready-* options' });
  if (isGiven(commandFlag) && isGiven(pathFlag))
    throw swarmError('USAGE', { why: '--ready-cmd conflicts with --ready-path' });
}
