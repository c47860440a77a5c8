/** Warns about programs that did not exit on their stop signal, and had to be killed. */
import { formatDuration } from '../../lib/units.js';
import type { ContainerSpec, Task } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import { fetchImageSummaries } from '../image/config.js';
import { DEFAULT_STOP_GRACE_NANOS } from '../service/defaults.js';

/** 128 plus the number of SIGKILL. */
const SIGKILL_EXIT_CODE = 137;

/**
 * Returns the warnings for `tasks`, which a change of their service has stopped. Tasks with `status.unheard` are
 * ignored: their node is down, and the status is only the last known one.
 */
export async function listStopSignalWarnings(
  tasks: readonly Task[],
  access: ClusterAccess<'findImageVolumes'>,
): Promise<string[]> {
  const killed = tasks.filter(
    ({ status }) =>
      status.state === 'shutdown' &&
      !status.unheard &&
      status.oom_kills === 0 &&
      status.container_status?.exit_code === SIGKILL_EXIT_CODE,
  );
  const images = await fetchImageSummaries(access, {
    images: killed.flatMap(({ spec: { container_spec } }) => (container_spec.stop_signal ? [] : container_spec.image)),
  });
  const texts = killed.flatMap(({ service_name: name, spec, stop_grace_period: taskGrace }) => {
    const { image, stop_signal, stop_grace_period: grace = DEFAULT_STOP_GRACE_NANOS } = spec.container_spec;
    const summary = images.get(image);
    const signal = stop_signal || (summary?.is_exact ? summary.stop_signal || 'SIGTERM' : 'its stop signal');
    if (grace === 0 || /^((SIG)?KILL|9)$/i.test(signal)) return [];
    return `${name}: its program did not exit on ${signal}, and was killed after ${formatDuration(taskGrace ?? grace)}. ${adviseOnKill(spec.container_spec)}`;
  });
  return [...new Set(texts)];
}

/**
 * Returns advice for a program that had to be killed. Most servers handle the signal and only need more time, so that
 * advice comes first.
 */
function adviseOnKill(container: ContainerSpec): string {
  if (ignoresSignals(container)) return 'Its command ignores signals as the first process: set "init: true"';
  const remedy = container.init ? 'check stop_signal' : 'set "init: true"';
  return `If it needs more time, raise stop_grace_period. If it ignores the signal, ${remedy}`;
}

/** Matches a command line that ends in `sleep`, `tail` or a shell loop. */
const NO_HANDLER_PATTERN = /(^|[;&|\n]|sh -\w*c )\s*((exec )?(\S*\/)?(sleep|tail) [^;&|\n]*|done)\s*$/;

/**
 * Whether the container's command is known to ignore the stop signal. The kernel drops a signal to PID 1 of a container
 * if the process has no handler for it.
 */
function ignoresSignals({ command, args, init }: ContainerSpec): boolean {
  const line = [...command, ...args].join(' ');
  return !init && NO_HANDLER_PATTERN.test(line) && !/\btrap\b/.test(line);
}
