/** The cluster of one case: what should be true of it, and how far it is from that. */
import type { Lab } from '../../e2e/lab/lab.js';
import { parseAddr } from '../../proto/rpc/address.js';
import { unary } from '../../proto/rpc/client.js';
import type { ServiceStatus } from '../../proto/gen/swarm/v1/ServiceStatus.js';
import type { Case } from './cases.js';
import { Managers } from './managers.js';
import { layOut, Nodes, sum } from './nodes.js';
import { Probes } from './probes.js';
import { Slots } from './slots.js';

/** Returns words for a count that has not reached its goal, else none. */
export const unless = (count: number, goal: number, what: string): string[] =>
  count === goal ? [] : [`${count} of ${goal} ${what}`];

export class Cluster {
  readonly lab: Lab;
  readonly size: Case;
  readonly probes: Probes;
  readonly managers: Managers;
  readonly nodes: Nodes;
  readonly slots = new Slots();
  /** How many should run. */
  tasks = 0;

  /** `checkout`: that of the simulated nodes, if it is not this one. */
  constructor(lab: Lab, size: Case, profiles: string | undefined, checkout?: string) {
    this.lab = lab;
    this.size = size;
    this.probes = new Probes(lab, profiles);
    this.managers = new Managers(lab, this.probes.flag);
    this.nodes = new Nodes(lab, layOut(size.nodes), checkout);
  }

  /** Returns the number of sessions at each manager that runs. */
  async sessions(): Promise<Map<string, number>> {
    return this.groupByManager((await this.nodes.count()).sessionsAt);
  }
  /** Turns counts by address into counts by host, for the managers that run. */
  groupByManager(byAddress: Record<string, number>): Map<string, number> {
    const counts = Object.entries(byAddress);
    const at = (host: string): number =>
      counts.find(([addr]) => parseAddr(addr).host === this.lab.address(host))?.[1] ?? 0;
    return new Map(this.managers.running.map((host) => [host, at(host)]));
  }

  async lacksSessions(goal = this.nodes.live): Promise<string[]> {
    this.managers.check();
    return unless(sum((await this.sessions()).values()), goal, 'nodes have a session');
  }
  /** By what the nodes say. */
  async lacksTasks(): Promise<string[]> {
    return unless((await this.nodes.count()).running, this.tasks, 'tasks run');
  }
  /** Managers confirm a status when it is stored. So this needs no list, which would be a load of its own. */
  async lacksStatuses(): Promise<string[]> {
    const { live } = this.nodes;
    return unless(live - (await this.nodes.count()).unconfirmed, live, 'nodes have all statuses stored');
  }
  async lacksAnything(): Promise<string[]> {
    return [...(await this.lacksSessions()), ...(await this.lacksTasks()), ...(await this.lacksStatuses())];
  }
  /** By the managers' records of those among them that were killed. */
  async lacksEvictions(): Promise<string[]> {
    const lacking: string[] = [];
    for (const ref of this.managers.killed) {
      const { status } = await this.managers.call(`read ${ref}`, (control) => unary(control, 'GetNode', { ref }));
      if (status?.state !== 'down') lacking.push(`${ref} is not down`);
    }
    return lacking;
  }
  /** By the managers' list of services. */
  async lacksStoredTasks(): Promise<string[]> {
    const services = await this.managers.list<ServiceStatus>('ListServices');
    return unless(sum(services.map(({ running_tasks }) => running_tasks)), this.tasks, 'tasks are stored as running');
  }
}
