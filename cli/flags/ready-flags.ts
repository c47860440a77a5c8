/**
 * The flags of the readiness check, whose failure keeps traffic away from a task. On update, each flag changes only its
 * own setting.
 */
import { swarmError } from '../../lib/errors.js';
import { formatDuration } from '../../lib/units.js';
import { READY_DEFAULTS } from '../../model/service/ready-check.js';
import { makeReadyCheck } from '../../proto/blank.js';
import type { ReadyCheck } from '../../proto/types.js';
import { BEYOND } from './beyond-flags.js';
import { bool, grouped, text, type Flag } from './define.js';
import type { Draft } from './draft.js';
import { parseCount, parseDuration } from './units.js';

const check = ({ spec }: Draft): ReadyCheck => (spec.task_template.ready ??= makeReadyCheck());

const time = (key: 'interval' | 'timeout' | 'start_period', says: string): Flag<Draft> =>
  text(
    `--ready-${key.replace('_', '-')} <duration>`,
    `${says} (ms|s|m|h) (default ${formatDuration(READY_DEFAULTS[key])})`,
    (draft, value, flag) => {
      check(draft)[key] = parseDuration(flag, value);
    },
  );

const command = text<Draft>(
  '--ready-cmd <string>',
  'Readiness check: a command that exits with 0 while the task can serve',
  (draft, value) => {
    Object.assign(check(draft), { command: value.trim() === '' ? [] : ['sh', '-c', value], path: '', port: 0 });
  },
);
const path = text<Draft>(
  '--ready-path <path>',
  'Readiness check: an HTTP path that returns 2xx while the task can serve, such as /healthz',
  (draft, value) => {
    Object.assign(check(draft), { path: value.trim(), command: [] });
  },
);
const settings: readonly Flag<Draft>[] = [
  command,
  time('interval', 'Time between readiness checks'),
  path,
  text('--ready-port <port>', 'Port for --ready-path (default the only target port)', (draft, value, flag) => {
    check(draft).port = parseCount(flag, value);
  }),
  text(
    '--ready-retries <int>',
    `Consecutive failures after which a task is not ready (default ${READY_DEFAULTS.retries})`,
    (draft, value, flag) => {
      check(draft).retries = parseCount(flag, value);
    },
  ),
  time('start_period', 'Time within which a new task must become ready'),
  time('timeout', 'Maximum time for one readiness check'),
];
const none = bool<Draft>('--no-ready', 'Remove the readiness check', (draft) => {
  draft.spec.task_template.ready = null;
});

export const readyFlags: readonly Flag<Draft>[] = grouped(BEYOND, [...settings, none]);

/** Throws USAGE for conflicting flags. */
export function checkReadyFlags(isGiven: (flag: Flag<Draft>) => boolean): void {
  if (isGiven(none) && settings.some(isGiven))
    throw swarmError('USAGE', { why: '--no-ready conflicts with --ready-* options' });
  if (isGiven(command) && isGiven(path)) throw swarmError('USAGE', { why: '--ready-cmd conflicts with --ready-path' });
}
