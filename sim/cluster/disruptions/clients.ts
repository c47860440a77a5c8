/** Judges by the engines, and by the records with which each node sends connections. It never reads the store. */
import { TASK_LABEL } from '../../../engine/labels.js';
import { groupBy } from '../../../lib/group-by.js';
import { rule } from '../../context.js';
import type { Host } from '../host/host.js';
import type { ActionForecast } from './forecast.js';
import type { ProgramBehavior, SimulatedPrograms } from './programs.js';
import { getServiceName, MEMBERS, type ServiceSetup } from './stack.js';

export class SimulatedClients {
  readonly counts = { outages: 0, 'members stopped': 0 };
  readonly #hosts: readonly Host[];
  readonly #programs: SimulatedPrograms;
  readonly #forecast: ActionForecast;
  readonly #services: readonly ServiceSetup[];
  readonly #groups: ReadonlyMap<string, ServiceSetup[]>;
  /** At the last look: the services that were available, and the number of serving members of each group. */
  readonly #available = new Set<ServiceSetup>();
  readonly #members = new Map<string, number>();
  #isFault = false;

  constructor(
    hosts: readonly Host[],
    services: readonly ServiceSetup[],
    programs: SimulatedPrograms,
    forecast: ActionForecast,
  ) {
    this.#hosts = hosts;
    this.#programs = programs;
    this.#forecast = forecast;
    this.#services = services.filter(({ group }) => group === undefined);
    this.#groups = groupBy(
      services.filter(({ group }) => group !== undefined),
      ({ group = '' }) => group,
    );
  }

  /** Throws if something has gone down since the last look, and the user was not told. */
  check(): void {
    const { serving } = this.#programs;
    for (const service of this.#services) this.#checkService(service, serving);
    for (const [group, services] of this.#groups) this.#checkGroup(group, services, serving);
  }
  /** No forecast covers what `fault` takes down. */
  excuse<Result>(fault: () => Result): Result {
    this.#isFault = true;
    const result = fault();
    this.check();
    this.#isFault = false;
    return result;
  }

  #checkService(service: ServiceSetup, serving: readonly ProgramBehavior[]): void {
    const own = serving.filter((program) => program.service === service);
    const cutOff = this.#hosts.find((host) => host.isOn && !canReach(host, service, own));
    if (own.length > 0 && !cutOff) return void this.#available.add(service);
    if (!this.#available.delete(service) || this.#isFault) return;
    const name = getServiceName(service);
    this.#checkAnnounced([name], own.length > 0 ? `${cutOff?.hostname} reaches no task of ${name}` : `${name} is down`);
  }

  #checkGroup(group: string, services: readonly ServiceSetup[], serving: readonly ProgramBehavior[]): void {
    const count = new Set(serving.filter(({ service }) => service.group === group).map(({ slot }) => slot)).size;
    const before = this.#members.get(group) ?? 0;
    this.#members.set(group, count);
    if (count >= before || this.#isFault) return;
    this.counts['members stopped']++;
    if (count === MEMBERS - 1) return;
    const outage = `${count} of ${MEMBERS} members of ${group} serve`;
    rule(this.#forecast.mayStopMembers, 'one member at a time', () => `${outage}. ${this.#forecast.describe()}`);
    if (before === MEMBERS - 1) this.#checkAnnounced(services.map(getServiceName), outage);
  }

  #checkAnnounced(names: readonly string[], outage: string): void {
    this.counts.outages++;
    const isAnnounced = this.#forecast.services.some((name) => names.includes(name));
    rule(isAnnounced, 'no unannounced outage', () => `${outage}. ${this.#forecast.describe()}`);
  }
}

/** A node that has no record of the service has no clients of it. */
function canReach({ daemon }: Host, service: ServiceSetup, serving: readonly ProgramBehavior[]): boolean {
  if (!daemon || service.clients === 'none') return true;
  const { inbox, records } = daemon;
  if (service.clients === 'proxy') {
    const targets = [...inbox.targets.values()].map(({ address }) => address);
    return inbox.routes.size === 0 || serving.some(({ addresses }) => addresses.some((one) => targets.includes(one)));
  }
  const name = getServiceName(service);
  if (!records || ![...records.services.values()].some((record) => record.name === name)) return true;
  const tasks = serving.map(({ container }) => container.labels[TASK_LABEL]);
  return [...records.endpoints.values()].some((endpoint) => endpoint.serving && tasks.includes(endpoint.task_id));
}
