/** Shows why tasks have failed a deploy. Often nobody can ask later: a rollback removes them, and CI has only this. */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { SwarmError } from '../../../lib/errors.js';
import { isSameTask } from '../../../model/revision/version.js';
import { isOneOffJob } from '../../../model/service/mode.js';
import { taskName } from '../../../model/task/name.js';
import { isAtLeast } from '../../../model/task/state.js';
import type { ServiceLogsResponse } from '../../../proto/gen/swarm/v1/ServiceLogsResponse.js';
import type { ServiceSpec, Task } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { streamError } from '../../clients.js';
import { asLines } from '../../render/visible.js';
import { listRequest, listTasks } from '../shared.js';

const LINES = 20;
/** The deploy has ended, and a node that does not answer must not delay its result for long. */
const TIMEOUT_MS = 10_000;

/**
 * Writes the last lines of each job among `specs` that has failed or still runs, and of each service with a task that
 * has failed since the deploy began. Leaves out those that cannot be read.
 */
export async function showLastLines(app: App, specs: readonly ServiceSpec[], since: Millis): Promise<void> {
  const hasCrashed = (task: Task): boolean => task.status.state === 'failed' && parseTime(task.updated_at) >= since;
  for (const spec of specs.filter(({ schedule }) => schedule === '')) {
    try {
      const tasks = await listTasks(app, listRequest({}, { name: [spec.name] }));
      const task = lastRun(isOneOffJob(spec) ? tasks : tasks.filter(hasCrashed), spec);
      const lines = task && task.status.state !== 'complete' ? await lastLines(app, task) : [];
      if (task && lines.length > 0)
        app.io.err(asLines([`Last lines of ${taskName(task)}:`, ...lines.map((line) => `  ${line}`)]));
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
    }
  }
}

function lastRun(tasks: readonly Task[], { name, task_template }: ServiceSpec): Task | undefined {
  const hasStarted = ({ status }: Task): boolean =>
    status.container_status !== null && isAtLeast(status.state, 'running');
  return tasks
    .filter((task) => task.service_name === name && isSameTask(task.spec, task_template) && hasStarted(task))
    .sort((a, b) => parseTime(a.created_at) - parseTime(b.created_at))
    .at(-1);
}

async function lastLines({ control, io }: App, { id }: Task): Promise<string[]> {
  const call = control.ServiceLogs({ ref: id, options: { tail: LINES, stdout: true, stderr: true } });
  const forget = io.clock.after(TIMEOUT_MS, () => call.cancel());
  const texts: string[] = [];
  try {
    for await (const { lines } of call as AsyncIterable<ServiceLogsResponse>)
      texts.push(...lines.map(({ data }) => data.toString().trimEnd()));
  } catch (error) {
    throw streamError(control, 'Control.ServiceLogs', error as Error);
  } finally {
    forget();
  }
  return texts;
}
