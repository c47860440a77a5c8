import { hasCode, messageOf, swarmError } from '../../../lib/errors.js';
import { hasSuggestion } from '../../../lib/suggestion.js';
import { jobSize } from '../../../model/service/mode.js';
import type { ServiceSpec, Task } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { serviceMarker } from '../../render/log-line.js';
import { addLogOptions, LOGS_HELP, printLogs, type LogFlags, type LogSource } from '../print-logs.js';
import { getService, getTask, listRequest, listTasks, type AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  const called = command.parent?.name() === 'service' ? 'swarm service logs' : 'swarm logs';
  addLogOptions(command.argument('<service|task>', 'name, id or the beginning of an id'))
    .addHelpText(
      'after',
      `\n${LOGS_HELP}\n\nExamples:\n  ${called} -f --tail 20 web\n  ${called} --since 10m --raw web`,
    )
    .action(
      app.action<LogFlags>(async ([ref = ''], options) => {
        const { id, tty, tasks, slotMax } = await findTarget(app, ref);
        if (tty && !options.raw)
          throw swarmError('USAGE', {
            why: `tty service logs only supported with --raw: run "${called} --raw ${ref}"`,
          });
        const source: LogSource = {
          selector: { ref: id },
          tasks,
          listTasks: () => listTasks(app, listRequest({}, { service: [id] })),
          marker: (format) => serviceMarker(slotMax, format),
        };
        return printLogs(app, source, options);
      }),
    );
};

interface Target {
  id: string;
  tty: boolean;
  tasks: Task[];
  slotMax: number;
}

async function findTarget(app: App, ref: string): Promise<Target> {
  let notAService: unknown;
  try {
    const { id, spec } = await getService(app, ref);
    const tasks = await listTasks(app, listRequest({}, { service: [id] }));
    return { id, tty: spec.task_template.container_spec.tty, tasks, slotMax: slotMaxOf(spec) };
  } catch (error) {
    if (!hasCode(error, 'NOT_FOUND')) throw error;
    notAService = error;
  }
  try {
    const task = await getTask(app, ref);
    return { id: task.id, tty: task.spec.container_spec.tty, tasks: [task], slotMax: task.slot };
  } catch (error) {
    if (!hasCode(error, 'NOT_FOUND')) throw error;
    for (const missing of [notAService, error]) if (hasSuggestion(messageOf(missing))) throw missing;
    throw swarmError('NOT_FOUND', { kind: 'task or service', ref });
  }
}

function slotMaxOf(spec: ServiceSpec): number {
  return spec.mode.replicated_job ? jobSize(spec).completions : (spec.mode.replicated?.replicas ?? 1);
}
