/** Names the programs that had to be killed. Pure. */
import { formatDuration } from '../../lib/units.js';
import type { Task } from '../../proto/types.js';
import { DEFAULT_STOP_GRACE_NANOS } from '../service/defaults.js';

/** 128 and the number of SIGKILL. */
const KILLED = 137;

/** `tasks`: those that a change has stopped. */
export function stopSignalWarnings(tasks: readonly Task[]): string[] {
  const killed = tasks.filter(
    ({ status }) =>
      status.state === 'shutdown' &&
      !status.unheard &&
      status.oom_kills === 0 &&
      status.container_status?.exit_code === KILLED,
  );
  const texts = killed.flatMap(({ service_name: name, spec, stop_grace_period: longer }) => {
    const { stop_signal: signal, stop_grace_period: grace = DEFAULT_STOP_GRACE_NANOS, init } = spec.container_spec;
    if (grace === 0 || /^((SIG)?KILL|9)$/i.test(signal)) return [];
    const advice = init ? 'Let it exit on that signal' : 'Let it exit on that signal, or set "init: true"';
    return `${name}: its program did not exit on ${signal || 'SIGTERM'}, and was killed after ${formatDuration(longer ?? grace)}. ${advice}. If it needs more time, raise stop_grace_period`;
  });
  return [...new Set(texts)];
}
