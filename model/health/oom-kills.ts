import { parseTime } from '../../lib/clock.js';
import { formatCount } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import { formatShortList } from '../../lib/short-list.js';
import { getTaskReason } from '../reasons.js';
import { formatTaskName } from '../task/name.js';
import { hasCurrentContainerSpec } from '../task/up-to-date.js';
import type { HealthContext, HealthFinding } from './problem.js';
import type { ServiceHealth } from './slots.js';

/**
 * Reports OOM kills that a task has survived, such as kills of a server's worker processes, as a health problem of its
 * service. Tasks that a kill has ended (the reason 'out_of_memory') do not count. A kill stays a problem for at least
 * `times.event`, the time for which one-time events are reported. It also stays for twice `oom_report_ms`, the interval
 * at which further kills are recorded, so that the problem does not end between two of them.
 */
export function findOomKills(
  { service }: ServiceHealth,
  { view, now, times }: HealthContext,
): HealthFinding | undefined {
  const affectedTasks = [...view.tasks.byService(service.id)].filter(
    (task) =>
      task.oom_killed_at !== '' &&
      now - parseTime(task.oom_killed_at) < Math.max(times.event, 2 * limits.oom_report_ms) &&
      getTaskReason(task.status) !== 'out_of_memory' &&
      hasCurrentContainerSpec(task, service),
  );
  if (affectedTasks.length === 0) return undefined;
  const { name, task_template: template } = service.spec;
  const kills = affectedTasks.reduce((sum, { status }) => sum + status.oom_kills, 0);
  const title = `processes of ${name} run out of memory`;
  return {
    title,
    text: `${title}: ${formatCount(kills, 'OOM kill')} in ${formatShortList([...new Set(affectedTasks.map((task) => formatTaskName(task)))])}`,
    since: Math.min(...affectedTasks.map(({ oom_killed_at }) => parseTime(oom_killed_at))),
    advice: template.resources?.limits?.memory_bytes
      ? 'Raise its memory limit, or let it start fewer processes'
      : 'Give its node more memory, or reserve memory for the service',
  };
}
