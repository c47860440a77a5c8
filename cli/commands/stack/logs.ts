import { swarmError } from '../../../lib/errors.js';
import { suggestion } from '../../../lib/suggestion.js';
import { shortName } from '../../../model/labels.js';
import type { Service, Task } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { stackMarker } from '../../render/log-line.js';
import { addLogOptions, LOGS_HELP, printLogs, type LogFlags, type LogSource } from '../print-logs.js';
import { listRequest, listTasks, type AddCommand } from '../shared.js';
import { checkStackName } from '../../../model/stack/name.js';
import { existingStack, stackServices } from './load.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('<stack>').argument('[service...]', 'only these, named as in the stack file or in full');
  addLogOptions(command)
    .addHelpText(
      'after',
      `
${LOGS_HELP} --follow also shows services that a deploy adds later.
On a terminal, each service has a colour, unless NO_COLOR is set.

Examples:
  swarm stack logs -f --tail 20 shop
  swarm stack logs --since 10m --no-task-ids shop web worker`,
    )
    .action(
      app.action<LogFlags>(async ([operand = '', ...asked], options) => {
        const stack = checkStackName(operand);
        const services = await existingStack(app, stack);
        const names = asked.map((name) => fullName(stack, name, services));
        const source: LogSource = {
          selector: { stack: { name: stack, service_names: names } },
          tasks: await tasksOf(app, services, names),
          listTasks: async () => tasksOf(app, await stackServices(app, stack), names),
          marker: (format, known) => stackMarker(stack, known, format, app.io.hasColours === true),
        };
        return printLogs(app, source, options);
      }),
    );
};

/** Throws NOT_FOUND. */
function fullName(stack: string, asked: string, services: readonly Service[]): string {
  const names = services.map(({ spec }) => spec.name);
  const found = [`${stack}_${asked}`, asked].find((name) => names.includes(name));
  if (found !== undefined) return found;
  const short = shortName(stack, asked);
  const similar = suggestion(
    short,
    names.map((name) => shortName(stack, name)),
  );
  throw swarmError('NOT_FOUND', { kind: 'service', ref: `${stack}_${short}` }, { suggestion: similar });
}

async function tasksOf(app: App, services: readonly Service[], names: readonly string[]): Promise<Task[]> {
  const service = services.filter(({ spec }) => names.length === 0 || names.includes(spec.name)).map(({ id }) => id);
  return service.length === 0 ? [] : listTasks(app, listRequest({}, { service }));
}
