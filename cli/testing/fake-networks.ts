/** Networks of the fake daemon. */
import { swarmError } from '../../lib/errors.js';
import type { GetNetworkResponseInput } from '../../proto/gen/swarm/v1/GetNetworkResponse.js';
import type { NetworkSpecInput } from '../../proto/gen/swarm/v1/NetworkSpec.js';
import type { NodeListenerInput } from '../../proto/gen/swarm/v1/NodeListener.js';
import type { VerifyNetworksResponseInput } from '../../proto/gen/swarm/v1/VerifyNetworksResponse.js';
import { makeNetwork } from '../../proto/objects.js';
import type { Network, Service } from '../../proto/types.js';
import { hasLabels } from './fake-payloads.js';

type Ref = { ref: string };
type List = { filters?: Record<string, { values: string[] }> };

export class FakeNetworks {
  readonly byId = new Map<string, Network>();
  /** What `GetNetwork` returns besides the network, by the network's name. */
  readonly details: Record<string, GetNetworkResponseInput> = {};
  /** The answer to `VerifyNetworks`. */
  verifies: VerifyNetworksResponseInput = {};
  /** Programs of the nodes' hosts that listen on published ports. */
  listeners: NodeListenerInput[] = [];
  /** Set by tests: networks that cannot be removed, with their users. */
  users: Record<string, string> = {};
  /** Called when a removal is refused because the network is in use. */
  onRefused: () => void = () => undefined;
  /** Called when a creation is refused because the name is taken. */
  onTaken: () => void = () => undefined;
  readonly #services: () => Iterable<Service>;

  constructor(services: () => Iterable<Service>) {
    this.#services = services;
  }
  /** Creates a network as a user does. */
  create(spec: NetworkSpecInput & { name: string }): Network {
    const taken = this.byId.values().find((one) => one.spec.name === spec.name);
    if (taken) {
      this.onTaken();
      if (taken.pending_delete) throw swarmError('NETWORK_GOING', { name: spec.name, tasks: 'task: web.1' });
      throw swarmError('NAME_CONFLICT', { kind: 'network', name: spec.name });
    }
    const number = this.byId.size + 1;
    const ipam = [{ subnet: `10.0.${number}.0/24`, gateway: `10.0.${number}.1` }];
    const network = makeNetwork({
      id: `${spec.name}-id`.padEnd(25, '0'),
      version: { index: number },
      created_at: '2026-01-01T11:00:00.000Z',
      spec,
      state: { vni: 4096 + number, ipam: spec.ipam?.configs?.length ? spec.ipam.configs : ipam },
    });
    this.byId.set(network.id, network);
    return network;
  }
  get names(): string[] {
    return [...this.byId.values()].map(({ spec }) => spec.name);
  }

  #find(ref: string): Network {
    const found = this.byId.get(ref) ?? this.byId.values().find(({ spec }) => spec.name === ref);
    if (!found) throw swarmError('NOT_FOUND', { kind: 'network', ref });
    return found;
  }
  #usersOf({ id }: Network): Service[] {
    return [...this.#services()].filter(({ spec }) => spec.task_template.networks.some(({ target }) => target === id));
  }
  #list({ filters = {} }: List): Network[] {
    const names = filters['name']?.values;
    return [...this.byId.values()]
      .filter(({ spec }) => !names || names.some((name) => spec.name.includes(name)))
      .filter(({ spec }) => hasLabels(spec.labels, filters['label']?.values));
  }
  #remove(network: Network): object {
    const { name } = network.spec;
    const services = this.#usersOf(network).map(({ spec }) => spec.name);
    const users = this.users[name] ?? (services.length > 0 ? `service: ${services.join(', ')}` : undefined);
    if (users !== undefined) {
      this.onRefused();
      throw swarmError('IN_USE', { kind: 'network', name, users });
    }
    this.byId.delete(network.id);
    return {};
  }

  /** Handlers of Control, by method. */
  handlers(): Record<string, (request: never) => object> {
    return {
      CreateNetwork: ({ spec }: { spec: { name: string } }) => this.create(spec),
      ListNetworks: (request: List) => ({ networks: this.#list(request) }),
      GetNetwork: ({ ref }: Ref) => {
        const network = this.#find(ref);
        return { network, services: this.#usersOf(network), ...this.details[network.spec.name] };
      },
      RemoveNetwork: ({ ref }: Ref) => this.#remove(this.#find(ref)),
      VerifyNetworks: () => this.verifies,
      FindListeners: () => ({ listeners: this.listeners }),
    };
  }
}
