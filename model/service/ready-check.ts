/**
 * Defaults and validation for the readiness check (the key `x-ready` in a stack file), which decides whether a task may
 * get connections. A check has either an HTTP `path` or a `command`. Durations are in nanoseconds, and 0 or "" means
 * unset. Pure.
 */
import type { Nanos } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { formatDuration } from '../../lib/units.js';
import type { PortConfig, ReadyCheck } from '../../proto/types.js';
import { listTcpTargetPorts } from '../route/ports.js';

export const READY_DEFAULTS = { interval: 2e9, timeout: 5e9, retries: 3, start_period: 300e9 } as const;

type Port = Pick<PortConfig, 'protocol' | 'target_port'>;

/**
 * Returns the ports that a check without an explicit port may refer to: the targets of published ports and of HTTP
 * routes.
 */
export const listCandidatePorts = (published: readonly Port[], routed: readonly number[]): number[] => [
  ...new Set([...listTcpTargetPorts(published), ...routed]),
];

/** Fills in the default for each unset field. `ports` is the result of `listCandidatePorts` for the service or task. */
export function withReadyDefaults(check: ReadyCheck, ports: readonly number[] = []): ReadyCheck {
  return {
    ...check,
    port: check.path === '' ? 0 : check.port || (ports[0] ?? 0),
    interval: check.interval || READY_DEFAULTS.interval,
    timeout: check.timeout || READY_DEFAULTS.timeout,
    retries: check.retries || READY_DEFAULTS.retries,
    start_period: check.start_period || READY_DEFAULTS.start_period,
  };
}

/** What the validation of a readiness check needs to know about the service. */
export interface ReadyCheckContext {
  /** The result of `listCandidatePorts`. */
  ports: readonly number[];
  isJob: boolean;
  /** False if the service uses the network `none`. */
  hasNetwork: boolean;
}

/** Returns why the service cannot have this check, in a wording that suits both stack files and flags. */
export function findReadyCheckProblem(check: ReadyCheck, service: ReadyCheckContext): string | undefined {
  if (service.isJob) return 'a job has no readiness check: its tasks run until they complete';
  const hasCommand = check.command.length > 0;
  if (hasCommand === (check.path !== '')) return `give a path or a command${hasCommand ? ', not both' : ''}`;
  return (hasCommand ? findCommandProblem(check) : findPathProblem(check, service)) ?? findTimingProblem(check);
}

function findCommandProblem({ command: [program = ''], port }: ReadyCheck): string | undefined {
  if (program.trim() === '') return 'the command is empty';
  if (program === 'CMD' || program === 'CMD-SHELL') return `the command is a list of its words: leave out "${program}"`;
  return port === 0 ? undefined : 'a command has no port: remove it, or give a path';
}

const PORT_MAX = 65_535;

function findPathProblem({ path, port }: ReadyCheck, { ports, hasNetwork }: ReadyCheckContext): string | undefined {
  if (!path.startsWith('/'))
    return `"${path}" is not a path such as /healthz. A port or a command is a setting of its own`;
  if (/[^!-~]|#/.test(path))
    return `the path "${path}" has a character that a URL must encode, such as %20 for a space`;
  if (!hasNetwork) return 'no request reaches a task in the network "none": give a command';
  if (port > PORT_MAX) return `${port} is not a port from 1 to ${PORT_MAX}`;
  if (port !== 0 || ports.length === 1) return undefined;
  const portsText = ports.length === 0 ? 'publishes no TCP port' : `has the target ports ${ports.join(', ')}`;
  return `give the port on which the task answers ${path}, since the service ${portsText}`;
}

function findTimingProblem({ interval, timeout, start_period }: ReadyCheck): string | undefined {
  const [min, max]: [Nanos, Nanos] = [limits.ready_time_ms_min * 1e6, limits.ready_time_ms_max * 1e6];
  for (const [name, time] of Object.entries({ interval, timeout, 'start period': start_period })) {
    if (time !== 0 && (time < min || time > max))
      return `the ${name} must be from ${formatDuration(min)} to ${formatDuration(max)}, not ${formatDuration(time)}`;
  }
  return undefined;
}
