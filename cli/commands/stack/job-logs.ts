/** Shows why a job has failed a deploy. Often nobody can ask later: a rollback removes the job, and CI has only this. */
import { parseTime } from '../../../lib/clock.js';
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

/** Writes the last lines of each job among `specs` that has failed or still runs. Leaves out those that cannot be read. */
export async function showJobLogs(app: App, specs: readonly ServiceSpec[]): Promise<void> {
  for (const job of specs.filter(isOneOffJob)) {
    try {
      const task = lastRun(await listTasks(app, listRequest({}, { name: [job.name] })), job);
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
