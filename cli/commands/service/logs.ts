/**
 * `swarm logs` and `swarm service logs`: shows the logs of a service or task. Lines come from two sources: the existing
 * containers, and the log archive of each node, which also has the lines of removed services and tasks. A "scope"
 * selects lines in the archives, by service, slot or task. --purge deletes a service's archived lines, and --requests
 * shows the reverse proxy's log of its HTTP requests.
 */
import { hasCode, getErrorMessage, swarmError } from '../../../lib/errors.js';
import { hasSuggestion, suggestName } from '../../../lib/suggestion.js';
import { getJobSize } from '../../../model/service/mode.js';
import type { LogScope } from '../../../proto/gen/swarm/v1/LogScope.js';
import type { Service, ServiceSpec, Task } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { createServicePrefixer } from '../../render/log-line.js';
import { addLogOptions, LOGS_HELP, parseLogQuery, type LogFlags } from '../logs/flags.js';
import { printLogs } from '../logs/print.js';
import type { LogTarget } from '../logs/printer.js';
import { purgeLogs } from '../logs/purge.js';
import { findLogOrigin, formatRemovalHint, listServiceRemovals, createLogScope } from '../logs/removed.js';
import { buildListRequest, listTasks, type AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  const commandName = command.parent?.name() === 'service' ? 'swarm service logs' : 'swarm logs';
  addLogOptions(command.argument('<service|task>', 'name, id or the beginning of an id'))
    .addHelpText(
      'after',
      `
${LOGS_HELP}

Examples:
  ${commandName} -f --tail 20 web
  ${commandName} --since 10m --raw web
  ${commandName} --since "yesterday 22:00" --until 06:00 -i --grep "error|timeout" web`,
    )
    .action(
      app.action<LogFlags>(async ([ref = ''], flags) => {
        const query = await parseLogQuery(app.io, flags);
        const { scope, live, tty, slotMax } = await findTarget(app, ref, {
          searchesStoredLogs: query.searchesStoredLogs,
          commandName,
        });
        const isTaskScope = scope.task_ids.length > 0 || scope.slot > 0;
        if (isTaskScope && (flags.purge || flags.requests)) {
          const flag = flags.purge ? '--purge' : '--requests';
          throw swarmError('USAGE', { why: `${flag} is for whole services: name ${scope.service_names.join()}` });
        }
        if (flags.purge) return purgeLogs(app, { names: scope.service_names, tasks: live?.tasks ?? [] });
        if (tty && !flags.raw && !flags.requests)
          throw swarmError('USAGE', {
            why: `tty service logs only supported with --raw: run "${commandName} --raw ${ref}"`,
          });
        return printLogs(
          app,
          { scope, live, createMarker: (format) => createServicePrefixer(slotMax, format) },
          query,
          flags,
        );
      }),
    );
};

/**
 * The service or task whose logs are shown. The inherited `scope` selects its lines in the archives. `live` selects its
 * containers, and is undefined if it has been removed.
 */
interface ServiceLogTarget extends Omit<LogTarget, 'createMarker'> {
  tty: boolean;
  /** The highest slot number, which decides how wide the prefix of each line is. */
  slotMax: number;
}

interface LookupOptions {
  /** Whether the user's flags ask for a search of the nodes' log archives. */
  searchesStoredLogs: boolean;
  /** "swarm logs" or "swarm service logs", for hints. */
  commandName: string;
}

async function findTarget(app: App, ref: string, options: LookupOptions): Promise<ServiceLogTarget> {
  const errors: unknown[] = [];
  const recordNotFound = (error: unknown): undefined => {
    if (!hasCode(error, 'NOT_FOUND')) throw error;
    errors.push(error);
  };
  const service = await app.cluster.getService({ ref }).catch(recordNotFound);
  if (service) return createServiceTarget(app, service);
  const task = await app.cluster.getTask({ ref }).catch(recordNotFound);
  return task ? createTaskTarget(task, ref) : findRemovedTarget(app, ref, options, errors);
}

async function createServiceTarget(app: App, { id, spec }: Service): Promise<ServiceLogTarget> {
  const list = (): Promise<Task[]> => listTasks(app, buildListRequest({}, { service: [id] }));
  return {
    scope: createLogScope({ service_names: [spec.name] }),
    live: { selector: { ref: id }, tasks: await list(), listTasks: list },
    tty: spec.task_template.container_spec.tty,
    slotMax: getHighestSlot(spec),
  };
}

/** A search by a name such as "web.2" also covers the earlier tasks of that slot. */
function createTaskTarget(task: Task, ref: string): ServiceLogTarget {
  const { id, service_name, slot } = task;
  const taskFilter = slot > 0 && ref === `${service_name}.${slot}` ? { slot } : { task_ids: [id] };
  return {
    scope: createLogScope({ service_names: [service_name], ...taskFilter }),
    live: { selector: { ref: id }, tasks: [task], listTasks: () => Promise.resolve([task]) },
    tty: task.spec.container_spec.tty,
    slotMax: slot,
  };
}

/**
 * Looks for a service or task that has been removed. `errors` are the NOT_FOUND errors of the lookups as a service and
 * as a task. Throws NOT_FOUND.
 */
async function findRemovedTarget(
  app: App,
  ref: string,
  { searchesStoredLogs, commandName }: LookupOptions,
  errors: unknown[],
): Promise<ServiceLogTarget> {
  const removals = await listServiceRemovals(app);
  const { name, slot } = parseTaskRef(ref);
  const removal =
    removals.find((entry) => entry.name === ref) ??
    removals.find((entry) => entry.name === name) ??
    removals.find(({ id }) => ID_PATTERN.test(ref) && id.startsWith(ref));
  const createNotFoundError = (suggestion: string): Error =>
    swarmError('NOT_FOUND', { kind: 'task or service', ref }, { suggestion });
  if (removal && !searchesStoredLogs)
    throw createNotFoundError(formatRemovalHint(app, removal, (flag) => `${commandName} ${flag} ${ref}`));
  const createTarget = (scope: LogScope): ServiceLogTarget => ({ scope, live: undefined, tty: false, slotMax: 1 });
  if (removal && (slot === undefined || removal.name === ref))
    return createTarget(createLogScope({ service_names: [removal.name] }));
  for (const scope of searchesStoredLogs ? listPossibleScopes(ref) : []) {
    const origin = await findLogOrigin(app, scope);
    if (origin) return createTarget({ ...scope, service_names: [origin.service_name] });
  }
  for (const error of errors) if (hasSuggestion(getErrorMessage(error))) throw error;
  const others = removals.map((entry) => entry.name).filter((other) => other !== name);
  throw createNotFoundError(suggestName(name, others));
}

/** Matches a full id, or the shortened id that commands print. */
const ID_PATTERN = /^[0-9a-z]{12,25}$/;

/**
 * Returns the scopes that `ref` could mean. It may be "web", "web.2", "web.2.q1w2e3r4t5y6" (the prefix of log lines),
 * or a task id.
 */
function listPossibleScopes(ref: string): LogScope[] {
  const { name, slot, task } = parseTaskRef(ref);
  const [service_names, asService] = [[name], createLogScope({ service_names: [ref] })];
  if (task) return [createLogScope({ service_names, task_ids: [task] }), asService];
  if (slot !== undefined && /^\d+$/.test(slot))
    return [createLogScope({ service_names, slot: Number(slot) }), asService];
  return [asService, ...(ID_PATTERN.test(ref) ? [createLogScope({ task_ids: [ref] })] : [])];
}

/** A service's name may have dots too. In place of a slot, a task may have its node's id, or "run". */
function parseTaskRef(ref: string): { name: string; slot: string | undefined; task: string | undefined } {
  const [, name = ref, slot, task] =
    /^(.+?)\.([1-9]\d{0,8}|[0-9a-z]{25}|run)(?:\.([0-9a-z]*[a-z][0-9a-z]*))?$/.exec(ref) ?? [];
  return { name, slot, task };
}

function getHighestSlot(spec: ServiceSpec): number {
  return spec.mode.replicated_job ? getJobSize(spec).completions : (spec.mode.replicated?.replicas ?? 1);
}
