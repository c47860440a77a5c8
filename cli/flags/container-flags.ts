/**
 * Flags for the container that `service create` and `service update` share. Descriptions and defaults are Docker's.
 * Each flag writes its value into `draft`, the service specification that is being built.
 */
import { swarmError } from '../../lib/errors.js';
import { makeHealthConfig } from '../../proto/blank.js';
import { boolFlag, listFlag, textFlag, type FlagDefinition } from './define.js';
import { getContainerSpec, ensureHealthCheck, type ServiceDraft } from './draft.js';
import { parseCount, parseDuration } from './units.js';
import { parseShellWords } from './words.js';

const OOM_SCORE_MAX = 1000; // proc(5), oom_score_adj

export const containerFlags: readonly FlagDefinition<ServiceDraft>[] = [
  listFlag('--cap-add <list>', 'Add Linux capabilities', (draft, add) => {
    draft.capabilities = { drop: [], ...draft.capabilities, add };
  }),
  listFlag('--cap-drop <list>', 'Drop Linux capabilities', (draft, drop) => {
    draft.capabilities = { add: [], ...draft.capabilities, drop };
  }),
  textFlag('--entrypoint <command>', 'Overwrite the default ENTRYPOINT of the image', (draft, value, flag) => {
    getContainerSpec(draft).command = parseShellWords(flag, value);
  }),
  textFlag('--hostname <string>', 'Container hostname', (draft, value) => {
    getContainerSpec(draft).hostname = value;
  }),
  boolFlag(
    '--init',
    'Use an init inside each service container to forward signals and reap processes',
    (draft, value) => {
      getContainerSpec(draft).init = value;
    },
  ),
  textFlag('--oom-score-adj <int>', "Tune host's OOM preferences (-1000 to 1000)", (draft, value, flag) => {
    const score = Number(value);
    if (!/^[-+]?\d+$/.test(value) || Math.abs(score) > OOM_SCORE_MAX) {
      throw swarmError('INVALID_FIELD', { field: flag, value, expected: 'a whole number from -1000 to 1000' });
    }
    getContainerSpec(draft).oom_score_adj = score;
  }),
  boolFlag('--read-only', "Mount the container's root filesystem as read only", (draft, value) => {
    getContainerSpec(draft).read_only = value;
  }),
  textFlag(
    '--stop-grace-period <duration>',
    'Time to wait before force killing a container (ns|us|ms|s|m|h) (default 10s)',
    (draft, value, flag) => {
      getContainerSpec(draft).stop_grace_period = parseDuration(flag, value);
    },
  ),
  textFlag('--stop-signal <string>', 'Signal to stop the container', (draft, value) => {
    getContainerSpec(draft).stop_signal = value;
  }),
  boolFlag('-t, --tty', 'Allocate a pseudo-TTY', (draft, value) => {
    getContainerSpec(draft).tty = value;
  }),
  textFlag('-u, --user <string>', 'Username or UID (format: <name|uid>[:<group|gid>])', (draft, value) => {
    getContainerSpec(draft).user = value;
  }),
  textFlag('-w, --workdir <string>', 'Working directory inside the container', (draft, value) => {
    getContainerSpec(draft).dir = value;
  }),
];

const healthSettings: readonly FlagDefinition<ServiceDraft>[] = [
  textFlag('--health-cmd <string>', 'Command to run to check health', (draft, value) => {
    ensureHealthCheck(draft).test = value === '' ? [] : ['CMD-SHELL', value];
  }),
  textFlag('--health-interval <duration>', 'Time between running the check (ms|s|m|h)', (draft, value, flag) => {
    ensureHealthCheck(draft).interval = parseDuration(flag, value);
  }),
  textFlag('--health-retries <int>', 'Consecutive failures needed to report unhealthy', (draft, value, flag) => {
    ensureHealthCheck(draft).retries = parseCount(flag, value);
  }),
  textFlag(
    '--health-start-interval <duration>',
    'Time between running the check during the start period (ms|s|m|h)',
    (draft, value, flag) => {
      ensureHealthCheck(draft).start_interval = parseDuration(flag, value);
    },
  ),
  textFlag(
    '--health-start-period <duration>',
    'Start period for the container to initialize before counting retries towards unhealthy (ms|s|m|h)',
    (draft, value, flag) => {
      ensureHealthCheck(draft).start_period = parseDuration(flag, value);
    },
  ),
  textFlag('--health-timeout <duration>', 'Maximum time to allow one check to run (ms|s|m|h)', (draft, value, flag) => {
    ensureHealthCheck(draft).timeout = parseDuration(flag, value);
  }),
];

const noHealthcheck = boolFlag<ServiceDraft>('--no-healthcheck', 'Disable the HEALTHCHECK of the image', (draft) => {
  getContainerSpec(draft).healthcheck = makeHealthConfig({ test: ['NONE'] });
});

export const healthFlags: readonly FlagDefinition<ServiceDraft>[] = [...healthSettings, noHealthcheck];

/** Throws Docker's error if the health check is both turned off and configured. */
export function checkHealthFlags(isGiven: (flag: FlagDefinition<ServiceDraft>) => boolean): void {
  if (isGiven(noHealthcheck) && healthSettings.some(isGiven)) {
    throw swarmError('USAGE', { why: '--no-healthcheck conflicts with --health-* options' });
  }
}
