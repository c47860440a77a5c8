import { hasCode, messageOf, swarmError } from '../../../lib/errors.js';
import { hasSuggestion, nameSuggestion } from '../../../lib/suggestion.js';
import { jobSize } from '../../../model/service/mode.js';
import type { LogScope } from '../../../proto/gen/swarm/v1/LogScope.js';
import type { Service, ServiceSpec, Task } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { serviceMarker } from '../../render/log-line.js';
import { addLogOptions, LOGS_HELP, parseLogQuery, type LogFlags } from '../logs/flags.js';
import { printLogs } from '../logs/print.js';
import type { LogSource } from '../logs/printer.js';
import { purgeLogs } from '../logs/purge.js';
import { anyOrigin, removedHint, removedServices, scopeOf } from '../logs/removed.js';
import { listRequest, listTasks, type AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  const called = command.parent?.name() === 'service' ? 'swarm service logs' : 'swarm logs';
  addLogOptions(command.argument('<service|task>', 'name, id or the beginning of an id'))
    .addHelpText(
      'after',
      `
${LOGS_HELP}

Examples:
  ${called} -f --tail 20 web
  ${called} --since 10m --raw web
  ${called} --since "yesterday 22:00" --until 06:00 -i --grep "error|timeout" web`,
    )
    .action(
      app.action<LogFlags>(async ([ref = ''], flags) => {
        const query = await parseLogQuery(app.io, flags);
        const { scope, live, tty, slotMax } = await findTarget(app, ref, { isKept: query.isKept, called });
        const isOfTask = scope.task_ids.length > 0 || scope.slot > 0;
        if (isOfTask && (flags.purge || flags.requests)) {
          const flag = flags.purge ? '--purge' : '--requests';
          throw swarmError('USAGE', { why: `${flag} is for whole services: name ${scope.service_names.join()}` });
        }
        if (flags.purge)
          return purgeLogs(app, { names: scope.service_names, tasks: live?.tasks ?? [], force: flags.force === true });
        if (tty && !flags.raw && !flags.requests)
          throw swarmError('USAGE', {
            why: `tty service logs only supported with --raw: run "${called} --raw ${ref}"`,
          });
        return printLogs(app, { scope, live, marker: (format) => serviceMarker(slotMax, format) }, query, flags);
      }),
    );
};

interface Target extends Omit<LogSource, 'marker'> {
  tty: boolean;
  slotMax: number;
}

interface Asked {
  isKept: boolean;
  /** "swarm logs" or "swarm service logs", for hints. */
  called: string;
}

async function findTarget(app: App, ref: string, asked: Asked): Promise<Target> {
  const errors: unknown[] = [];
  const absent = (error: unknown): undefined => {
    if (!hasCode(error, 'NOT_FOUND')) throw error;
    errors.push(error);
  };
  const service = await app.cluster.getService({ ref }).catch(absent);
  if (service) return ofService(app, service);
  const task = await app.cluster.getTask({ ref }).catch(absent);
  return task ? ofTask(task, ref) : findRemoved(app, ref, asked, errors);
}

async function ofService(app: App, { id, spec }: Service): Promise<Target> {
  const list = (): Promise<Task[]> => listTasks(app, listRequest({}, { service: [id] }));
  return {
    scope: scopeOf({ service_names: [spec.name] }),
    live: { selector: { ref: id }, tasks: await list(), listTasks: list },
    tty: spec.task_template.container_spec.tty,
    slotMax: slotMaxOf(spec),
  };
}

/** A search by a name such as "web.2" also covers the earlier tasks of that slot. */
function ofTask(task: Task, ref: string): Target {
  const { id, service_name, slot } = task;
  const which = slot > 0 && ref === `${service_name}.${slot}` ? { slot } : { task_ids: [id] };
  return {
    scope: scopeOf({ service_names: [service_name], ...which }),
    live: { selector: { ref: id }, tasks: [task], listTasks: () => Promise.resolve([task]) },
    tty: task.spec.container_spec.tty,
    slotMax: slot,
  };
}

/**
 * Looks for a service or task that has been removed. `errors` are the NOT_FOUND errors of the lookups as a service and
 * as a task. Throws NOT_FOUND.
 */
async function findRemoved(app: App, ref: string, { isKept, called }: Asked, errors: unknown[]): Promise<Target> {
  const removed = await removedServices(app);
  const [name = '', ...rest] = ref.split('.');
  const known =
    removed.find((each) => each.name === name) ?? removed.find(({ id }) => ID.test(ref) && id.startsWith(ref));
  const notFound = (suggestion: string): Error =>
    swarmError('NOT_FOUND', { kind: 'task or service', ref }, { suggestion });
  if (known && !isKept) throw notFound(removedHint(app, known, (flag) => `${called} ${flag} ${ref}`));
  const target = (scope: LogScope): Target => ({ scope, live: undefined, tty: false, slotMax: 1 });
  if (known && rest.length === 0) return target(scopeOf({ service_names: [known.name] }));
  for (const scope of isKept ? meaningsOf(ref) : []) {
    const origin = await anyOrigin(app, scope);
    if (origin) return target({ ...scope, service_names: [origin.service_name] });
  }
  for (const missing of errors) if (hasSuggestion(messageOf(missing))) throw missing;
  const others = removed.map((each) => each.name).filter((other) => other !== name);
  throw notFound(nameSuggestion(name, others));
}

/** Matches a full id, or the shortened id that commands print. */
const ID = /^[0-9a-z]{12,25}$/;

/**
 * Returns the scopes that `ref` could mean. It may be "web", "web.2", "web.2.q1w2e3r4t5y6" (the prefix of log lines),
 * or a task id.
 */
function meaningsOf(ref: string): LogScope[] {
  const [name = '', slot, task] = ref.split('.');
  const service_names = [name];
  if (task) return [scopeOf({ service_names, task_ids: [task] })];
  if (slot !== undefined) return /^[1-9]\d{0,8}$/.test(slot) ? [scopeOf({ service_names, slot: Number(slot) })] : [];
  return [scopeOf({ service_names }), ...(ID.test(ref) ? [scopeOf({ task_ids: [ref] })] : [])];
}

function slotMaxOf(spec: ServiceSpec): number {
  return spec.mode.replicated_job ? jobSize(spec).completions : (spec.mode.replicated?.replicas ?? 1);
}
