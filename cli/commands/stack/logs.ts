import { swarmError } from '../../../lib/errors.js';
import { suggestion } from '../../../lib/suggestion.js';
import { shortName } from '../../../model/labels.js';
import type { Service, Task } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { stackMarker } from '../../render/log-line.js';
import { addLogOptions, LOGS_HELP, parseLogQuery, type LogFlags } from '../logs/flags.js';
import { printLogs } from '../logs/print.js';
import type { LogSource } from '../logs/printer.js';
import { purgeLogs } from '../logs/purge.js';
import { anyOrigin, removedHint, removedServices, scopeOf, type RemovedService } from '../logs/removed.js';
import { listRequest, listTasks, type AddCommand } from '../shared.js';
import { stackServices, stackSuggestion } from './load.js';
import { PROJECT_STACK, stackOrProject } from './project-name.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[stack]', PROJECT_STACK)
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
      app.action<LogFlags>(async ([operand, ...asked], flags) => {
        const query = await parseLogQuery(app.io, flags);
        if (flags.purge && operand === undefined)
          throw swarmError('USAGE', { why: '--purge needs the name of the stack' });
        const stack = stackOrProject(app.io, operand);
        const services = await stackServices(app, stack);
        const members = new Members(app, stack, services, query.isKept);
        if (services.length === 0) await members.checkRemoved();
        const names: string[] = [];
        for (const name of asked) names.push(await members.fullName(name));
        const tasks = await tasksOf(app, services, names);
        if (flags.purge) {
          const all = names.length > 0 ? names : await members.all();
          return purgeLogs(app, { names: all, tasks, force: flags.force === true });
        }
        const live = {
          selector: { stack: { name: stack, service_names: names } },
          tasks,
          listTasks: async () => tasksOf(app, await stackServices(app, stack), names),
        };
        const source: LogSource = {
          scope: scopeOf({ stack, service_names: names }),
          live: services.length > 0 ? live : undefined,
          marker: (format, known) => stackMarker(stack, known, format, app.io.hasColours === true),
        };
        return printLogs(app, source, query, flags);
      }),
    );
};

/**
 * Resolves the names of a stack's current and removed services. Fetches the removed services only when they are needed.
 */
class Members {
  readonly #app: App;
  readonly #stack: string;
  readonly #present: readonly string[];
  /** Whether the query searches stored logs, which also cover removed services. */
  readonly #isKept: boolean;
  #removed: Promise<RemovedService[]> | undefined;

  constructor(app: App, stack: string, services: readonly Service[], isKept: boolean) {
    this.#app = app;
    this.#stack = stack;
    this.#present = services.map(({ spec }) => spec.name);
    this.#isKept = isKept;
  }

  async all(): Promise<string[]> {
    return [...new Set([...this.#present, ...(await this.#former()).map(({ name }) => name)])].sort();
  }

  /** For a stack without services: throws USAGE, unless the stack once existed and the query searches stored logs. */
  async checkRemoved(): Promise<void> {
    const [app, stack] = [this.#app, this.#stack];
    const [last] = await this.#former();
    if (this.#isKept && (last ?? (await anyOrigin(app, scopeOf({ stack }))))) return;
    const formerStacks = (await this.#allRemoved()).map((each) => each.stack);
    const hint = last
      ? removedHint(app, last, (flag) => `swarm stack logs ${flag} ${stack}`)
      : (await stackSuggestion(app, stack)) || suggestion(stack, formerStacks);
    throw swarmError('USAGE', { why: `nothing found in stack: ${stack}` }, { suggestion: hint });
  }

  /** Accepts a service's name with or without the stack's prefix. Throws NOT_FOUND. */
  async fullName(asked: string): Promise<string> {
    const [app, stack] = [this.#app, this.#stack];
    const meanings = [`${stack}_${asked}`, asked];
    const present = meanings.find((name) => this.#present.includes(name));
    if (present !== undefined) return present;
    const former = (await this.#former()).find(({ name }) => meanings.includes(name));
    if (this.#isKept) {
      const name = former?.name ?? (await anyOrigin(app, scopeOf({ stack, service_names: meanings })))?.service_name;
      if (name !== undefined) return name;
    }
    const short = shortName(stack, asked);
    const known = (await this.all()).map((name) => shortName(stack, name));
    const hint = former
      ? removedHint(app, former, (flag) => `swarm stack logs ${flag} ${stack} ${short}`)
      : suggestion(short, known);
    throw swarmError('NOT_FOUND', { kind: 'service', ref: `${stack}_${short}` }, { suggestion: hint });
  }

  async #former(): Promise<RemovedService[]> {
    return (await this.#allRemoved()).filter(({ stack }) => stack === this.#stack);
  }

  #allRemoved(): Promise<RemovedService[]> {
    return (this.#removed ??= removedServices(this.#app));
  }
}

async function tasksOf(app: App, services: readonly Service[], names: readonly string[]): Promise<Task[]> {
  const service = services.filter(({ spec }) => names.length === 0 || names.includes(spec.name)).map(({ id }) => id);
  return service.length === 0 ? [] : listTasks(app, listRequest({}, { service }));
}
