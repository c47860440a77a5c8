/**
 * One pass of the allocator: computes what to write, given the store, the table of assigned addresses, and the ids of
 * the objects to check.
 */
import type { Millis } from '../../../lib/clock.js';
import { hostSubnetsOf } from '../../../model/network/host-subnets.js';
import { isUsable } from '../../../model/network/needs.js';
import { sameMessage } from '../../../proto/objects.js';
import type { Endpoint, Service } from '../../../proto/types.js';
import { stateOf, takenBy, twinsOf } from '../../rules/networks/network-state.js';
import type { Context } from '../../rules/tasks/plan.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { cutSubnet, type AddressTable } from './address-table.js';
import { Draft } from './draft.js';
import { ingressChanges } from './ingress.js';
import { NodeShares } from './nodes.js';
import { PortSearch } from './port-search.js';
import { endpointOf, isReady } from './services.js';
import { allocated, isWaiting } from './tasks.js';
import { SUBNETS, type Awaited } from './waiting.js';

/** In the order of a pass. Each kind uses what the kinds before it were given in earlier passes. */
export const KINDS = ['networks', 'nodes', 'services', 'tasks'] as const;
export type DueKind = (typeof KINDS)[number];
/** Ids of the objects to check. */
export type Due = Readonly<Record<DueKind, readonly string[]>>;

export interface Allocations {
  changes: StoreChange[];
  /** Objects that did not get everything they need. */
  short: { kind: DueKind; id: string; awaited: Awaited[] }[];
  /**
   * Attachable networks that have no address range left for another node. The waiting nodes are not listed in
   * `blocked`, since there may be too many.
   */
  crowded: string[];
}

export function allocate({ view, now, newId }: Context, table: AddressTable, due: Due): Allocations {
  const decision = new Decision(view, table);
  decision.changes.push(...ingressChanges(view, newId));
  decision.checkNetworks(due.networks);
  decision.checkNodes(due.nodes);
  decision.checkServices(due.services);
  decision.checkTasks(due.tasks, now);
  return decision;
}

class Decision implements Allocations {
  readonly changes: Allocations['changes'] = [];
  readonly short: Allocations['short'] = [];
  crowded: string[] = [];
  readonly #view: StoreView;
  readonly #table: AddressTable;
  readonly #draft: Draft;
  /** The first shortage of each service that was checked; "" for none. */
  readonly #shortages = new Map<string, string>();

  constructor(view: StoreView, table: AddressTable) {
    this.#view = view;
    this.#table = table;
    this.#draft = new Draft(table);
  }

  checkNetworks(ids: readonly string[]): void {
    const [view, table] = [this.#view, this.#table];
    const open = ids.flatMap((id) => view.networks.get(id) ?? []).filter((network) => !isUsable(network));
    if (open.length === 0) return;
    const taken = [...table.taken.values()];
    const hosts = [...table.hosts.values()].flat();
    const routed = hostSubnetsOf(view.nodes.values()).map(({ block }) => block);
    const mesh = [...table.mesh.values()];
    let cursor = { lastVni: table.lastVni, lastSubnet: table.lastSubnet };
    for (const network of open) {
      const ofOthers = [...table.requested].flatMap(([id, request]) => (id === network.id ? [] : [request]));
      const requested = network.spec.extension ? [...ofOthers, ...mesh.map(twinsOf)] : ofOthers;
      const object = {
        ...network,
        state: stateOf(network, view.cluster(), { taken, requested, hosts, routed }, cursor),
      };
      if (!sameMessage(object.state, network.state)) this.changes.push({ action: 'update', kind: 'network', object });
      if (!isUsable(object)) {
        this.short.push({ kind: 'networks', id: network.id, awaited: [SUBNETS] });
        continue;
      }
      taken.push(takenBy(object));
      if (object.spec.ingress) mesh.push(object);
      cursor = { lastVni: object.state.vni, lastSubnet: cutSubnet(object) ?? cursor.lastSubnet };
    }
  }

  /** Nodes get their ranges in the order of their ids. */
  checkNodes(ids: readonly string[]): void {
    if (ids.length === 0) return;
    const shares = new NodeShares(this.#view, this.#table, this.#draft);
    for (const node of ids.toSorted().flatMap((id) => this.#view.nodes.get(id) ?? [])) {
      const { attachments, awaited } = shares.attachmentsFor(node);
      if (awaited.length > 0) this.short.push({ kind: 'nodes', id: node.id, awaited });
      if (!sameMessage(attachments, node.attachments))
        this.changes.push({ action: 'update', kind: 'node', object: { ...node, attachments } });
    }
    this.crowded = shares.crowded;
  }

  /**
   * Services that release an address or a port are written first, since another service may get it in the same
   * transaction.
   */
  checkServices(ids: readonly string[]): void {
    const search = new PortSearch(this.#view);
    const others: StoreChange[] = [];
    for (const service of ids.flatMap((id) => this.#view.services.get(id) ?? [])) {
      const { endpoint, shortages } = endpointOf(service, this.#view, this.#draft, search);
      this.#shortages.set(service.id, shortages[0]?.message ?? '');
      if (shortages.length > 0)
        this.short.push({ kind: 'services', id: service.id, awaited: shortages.map(({ of }) => of) });
      if (sameMessage(endpoint, service.endpoint)) continue;
      const changes = loses(service.endpoint, endpoint) ? this.changes : others;
      changes.push({ action: 'update', kind: 'service', object: { ...service, endpoint } });
    }
    this.changes.push(...others);
  }

  checkTasks(ids: readonly string[], now: Millis): void {
    const stateOfService = (service: Service): { isReady: boolean; shortage: string } =>
      isReady(service) ? { isReady: true, shortage: '' } : { isReady: false, shortage: this.#shortageOf(service) };
    for (const stored of ids.flatMap((id) => this.#view.tasks.get(id) ?? []).filter(isWaiting)) {
      const { task, awaited } = allocated(stored, { view: this.#view, now }, this.#draft, stateOfService);
      if (task) this.changes.push({ action: 'update', kind: 'task', object: task });
      if (awaited.length > 0) this.short.push({ kind: 'tasks', id: stored.id, awaited });
    }
  }

  #shortageOf(service: Service): string {
    const tried = (): string =>
      endpointOf(service, this.#view, new Draft(this.#table), new PortSearch(this.#view)).shortages[0]?.message ?? '';
    const shortage = this.#shortages.get(service.id) ?? tried();
    this.#shortages.set(service.id, shortage);
    return shortage;
  }
}

function loses(before: Endpoint | null, after: Endpoint | null): boolean {
  const lostPort = before?.ports.some((port) => !after?.ports.some((other) => sameMessage(port, other)));
  const lostIp = before?.virtual_ips.some(({ addr }) => !after?.virtual_ips.some((other) => other.addr === addr));
  return (lostPort ?? false) || (lostIp ?? false);
}
