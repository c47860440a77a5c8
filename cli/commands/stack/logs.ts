/**
 * `swarm stack logs`: shows the logs of a stack's services. Lines come from two sources: the existing containers
 * (selected by `live`), and the logs that the nodes store on disk (selected by `scope`), which also cover removed
 * services.
 */
import { swarmError } from '../../../lib/errors.js';
import { suggestWord } from '../../../lib/suggestion.js';
import { stripStackPrefix } from '../../../model/labels.js';
import type { Service, Task } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { createStackPrefixer } from '../../render/log-line.js';
import { addLogOptions, LOGS_HELP, parseLogQuery, type LogFlags } from '../logs/flags.js';
import { printLogs } from '../logs/print.js';
import type { LogTarget } from '../logs/printer.js';
import { purgeLogs } from '../logs/purge.js';
import {
  findLogOrigin,
  formatRemovalHint,
  listServiceRemovals,
  createLogScope,
  type ServiceRemoval,
} from '../logs/removed.js';
import { buildListRequest, listTasks, type AddCommand } from '../shared.js';
import { fetchStackServices, suggestSimilarStack } from './load.js';
import { PROJECT_STACK_HELP, resolveStackName } from './project-name.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[stack]', PROJECT_STACK_HELP)
    .argument('[service...]', 'only these, named as in the stack file or in full');
  addLogOptions(command)
    .addHelpText(
      'after',
      `
${LOGS_HELP} --follow also shows services that
a deploy adds later. On a terminal, each service has a colour, unless NO_COLOR is set.

Examples:
  swarm stack logs -f --tail 20 shop
  swarm stack logs --since 10m --no-task-ids shop web worker
  swarm stack logs --since yesterday --grep "order 4711" shop`,
    )
    .action(
      app.action<LogFlags>(async ([operand, ...serviceOperands], flags) => {
        const query = await parseLogQuery(app.io, flags);
        if (flags.purge && operand === undefined)
          throw swarmError('USAGE', { why: '--purge needs the name of the stack' });
        const stack = resolveStackName(app.io, operand);
        const services = await fetchStackServices(app, stack);
        const resolver = new StackServiceResolver(app, stack, services, query.searchesStoredLogs);
        if (services.length === 0) await resolver.ensureStoredLogsExist();
        const names: string[] = [];
        for (const name of serviceOperands) names.push(await resolver.resolveFullName(name));
        const tasks = await listSelectedTasks(app, services, names);
        if (flags.purge) {
          const all = names.length > 0 ? names : await resolver.listAllNames();
          return purgeLogs(app, { names: all, tasks });
        }
        const live = {
          selector: { stack: { name: stack, service_names: names } },
          tasks,
          listTasks: async () => listSelectedTasks(app, await fetchStackServices(app, stack), names),
        };
        const logTarget: LogTarget = {
          scope: createLogScope({ stack, service_names: names }),
          live: services.length > 0 ? live : undefined,
          /** Creates the function that puts the name of its service and task before each line. */
          createMarker: (format, origins) => createStackPrefixer(stack, origins, format, app.io.hasColours === true),
        };
        return printLogs(app, logTarget, query, flags);
      }),
    );
};

/**
 * Resolves the names of a stack's current and removed services. Fetches the removed services only when they are needed.
 */
class StackServiceResolver {
  readonly #app: App;
  readonly #stack: string;
  readonly #currentNames: readonly string[];
  /** Whether the query searches stored logs, which also cover removed services. */
  readonly #searchesStoredLogs: boolean;
  #removals: Promise<ServiceRemoval[]> | undefined;

  constructor(app: App, stack: string, services: readonly Service[], searchesStoredLogs: boolean) {
    this.#app = app;
    this.#stack = stack;
    this.#currentNames = services.map(({ spec }) => spec.name);
    this.#searchesStoredLogs = searchesStoredLogs;
  }

  async listAllNames(): Promise<string[]> {
    return [...new Set([...this.#currentNames, ...(await this.#listStackRemovals()).map(({ name }) => name)])].sort();
  }

  /**
   * For a stack without services: throws USAGE, unless the query searches stored logs and the stack once existed. A
   * record of a removed service shows that it existed, and so do stored logs from it (`findLogOrigin`).
   */
  async ensureStoredLogsExist(): Promise<void> {
    const [app, stack] = [this.#app, this.#stack];
    const [lastRemoval] = await this.#listStackRemovals();
    if (this.#searchesStoredLogs && (lastRemoval ?? (await findLogOrigin(app, createLogScope({ stack }))))) return;
    const formerStacks = (await this.#listAllRemovals()).map((entry) => entry.stack);
    const hint = lastRemoval
      ? formatRemovalHint(app, lastRemoval, (flag) => `swarm stack logs ${flag} ${stack}`)
      : (await suggestSimilarStack(app, stack)) || suggestWord(stack, formerStacks);
    throw swarmError('USAGE', { why: `nothing found in stack: ${stack}` }, { suggestion: hint });
  }

  /** Accepts a service's name with or without the stack's prefix. Throws NOT_FOUND. */
  async resolveFullName(operand: string): Promise<string> {
    const [app, stack] = [this.#app, this.#stack];
    const candidates = [`${stack}_${operand}`, operand];
    const current = candidates.find((name) => this.#currentNames.includes(name));
    if (current !== undefined) return current;
    const removal = (await this.#listStackRemovals()).find(({ name }) => candidates.includes(name));
    if (this.#searchesStoredLogs) {
      const name =
        removal?.name ?? (await findLogOrigin(app, createLogScope({ stack, service_names: candidates })))?.service_name;
      if (name !== undefined) return name;
    }
    const short = stripStackPrefix(stack, operand);
    const knownNames = (await this.listAllNames()).map((name) => stripStackPrefix(stack, name));
    const hint = removal
      ? formatRemovalHint(app, removal, (flag) => `swarm stack logs ${flag} ${stack} ${short}`)
      : suggestWord(short, knownNames);
    throw swarmError('NOT_FOUND', { kind: 'service', ref: `${stack}_${short}` }, { suggestion: hint });
  }

  async #listStackRemovals(): Promise<ServiceRemoval[]> {
    return (await this.#listAllRemovals()).filter(({ stack }) => stack === this.#stack);
  }

  #listAllRemovals(): Promise<ServiceRemoval[]> {
    return (this.#removals ??= listServiceRemovals(this.#app));
  }
}

async function listSelectedTasks(app: App, services: readonly Service[], names: readonly string[]): Promise<Task[]> {
  const serviceIds = services.filter(({ spec }) => names.length === 0 || names.includes(spec.name)).map(({ id }) => id);
  return serviceIds.length === 0 ? [] : listTasks(app, buildListRequest({}, { service: serviceIds }));
}
