import { parseTime } from '../../lib/clock.js';
import { counted } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import { someOf } from '../../lib/some-of.js';
import { taskReason } from '../reasons.js';
import { taskName } from '../task/name.js';
import { hasPresentContainer } from '../task/up-to-date.js';
import type { Facts, Finding } from './problem.js';
import type { ServiceState } from './slots.js';

/** The health rule for OOM kills that a task has survived, such as kills of a server's worker processes. */
export function oomKills({ service }: ServiceState, { view, now, times }: Facts): Finding | undefined {
  const hit = [...view.tasks.byService(service.id)].filter(
    (task) =>
      task.oom_killed_at !== '' &&
      now - parseTime(task.oom_killed_at) < Math.max(times.event, 2 * limits.oom_report_ms) &&
      taskReason(task.status) !== 'out_of_memory' &&
      hasPresentContainer(task, service),
  );
  if (hit.length === 0) return undefined;
  const { name, task_template: template } = service.spec;
  const kills = hit.reduce((sum, { status }) => sum + status.oom_kills, 0);
  const title = `processes of ${name} run out of memory`;
  return {
    title,
    text: `${title}: ${counted(kills, 'OOM kill')} in ${someOf([...new Set(hit.map((task) => taskName(task)))])}`,
    since: Math.min(...hit.map(({ oom_killed_at }) => parseTime(oom_killed_at))),
    advice: template.resources?.limits?.memory_bytes
      ? 'Raise its memory limit, or let it start fewer processes'
      : 'Give its node more memory, or reserve memory for the service',
  };
}
