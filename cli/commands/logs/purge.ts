/**
 * `logs --purge`: deletes the log lines and the HTTP request logs that the nodes store for services. Then explains
 * which copies remain: in the containers' own logs, and in the timeline.
 */
import { limits } from '../../../lib/limits.js';
import { formatShortList } from '../../../lib/short-list.js';
import { SERVICE_NAME_LABEL } from '../../../engine/labels.js';
import type { Task } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { joinLines } from '../../render/escape.js';
import { confirm } from '../../confirm.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { formatWarning } from '../../render/warning.js';

/**
 * `names` are the services' names, and `tasks` are the tasks that they still have. The exit code is `failed` if a node
 * has not answered (`pending`).
 */
export async function purgeLogs(
  app: App,
  { names, tasks }: { names: string[]; tasks: readonly Task[] },
): Promise<ExitCode> {
  const { io } = app;
  const serviceList = formatShortList(names, 10);
  if (!(await confirm(app, `This deletes all lines and requests that the nodes keep of ${serviceList}. Continue?`))) {
    io.err('Nothing was purged. In a script, add --yes.\n');
    return exitCodes.failed;
  }
  const timeoutMs = 2 * limits.log_purge_wait_ms;
  const { pending } = await app.cluster.purgeLogs({ service_names: names }, { timeoutMs });
  const servicesWithContainers = new Set(
    tasks.filter((task) => task.status.container_status).map((task) => task.service_name),
  );
  io.out(
    joinLines([
      `Purged the logs of ${serviceList} on ${pending.length === 0 ? 'all nodes' : 'the nodes that have answered'}.`,
      "The timeline hides the last lines of failed tasks from now on. The managers' disks have them until they expire.",
      ...[...servicesWithContainers].sort().flatMap(describeContainerLogRemoval),
    ]),
  );
  for (const { message } of pending)
    io.err(
      joinLines([formatWarning(createWarning('purge_pending', `${message}. It purges its lines when it is back.`))]),
    );
  return pending.length === 0 ? exitCodes.done : exitCodes.failed;
}

const describeContainerLogRemoval = (name: string): string[] => [
  `The containers of ${name} still have their own logs, which "swarm logs ${name}" shows. To remove these too, run:`,
  `  swarm service update --force ${name}`,
  `  docker container prune --force --filter label=${SERVICE_NAME_LABEL}=${name}    # on each node`,
];
