/** Simulates an administrator, who drains, promotes, demotes and removes nodes, and makes networks and secrets. */
import type { Manager } from '../../../manager/manager.js';
import type {
  CreateNetworkRequest,
  CreateNetworkRequestInput,
} from '../../../proto/gen/swarm/v1/CreateNetworkRequest.js';
import type { CreateSecretRequest, CreateSecretRequestInput } from '../../../proto/gen/swarm/v1/CreateSecretRequest.js';
import { getCodec } from '../../../proto/messages.js';
import type { Node } from '../../../proto/types.js';
import type { Cluster } from '../cluster.js';
import type { Surroundings } from '../surroundings.js';
import { ask } from './ask.js';

const networks = getCodec<CreateNetworkRequestInput, CreateNetworkRequest>('CreateNetworkRequest');
const secrets = getCodec<CreateSecretRequestInput, CreateSecretRequest>('CreateSecretRequest');

const SETTINGS: readonly Partial<Node['spec']>[] = [
  { availability: 'active', down_after: 0 },
  { availability: 'active', down_after: 15e9 },
  { availability: 'pause' },
  { availability: 'drain' },
];

export class Admin {
  readonly #cluster: Cluster;
  readonly #around: Surroundings;
  #count = 0;

  constructor(cluster: Cluster, around: Surroundings) {
    this.#cluster = cluster;
    this.#around = around;
  }

  /** Makes what the first services can use. */
  prepare(manager: Manager): void {
    for (let i = 0; i < 2; i++) {
      this.#createNetwork(manager);
      this.#createSecret(manager);
    }
  }

  /** Sends one request to a manager, without waiting for the answer. */
  act(manager: Manager): void {
    const { dice } = this.#around;
    const { api, metricsSource } = manager;
    const { view } = metricsSource.store;
    const nodes = [...view.nodes.values()];
    if (nodes.length === 0) return;
    const node = dice.pick(nodes);
    const overlays = [...view.networks.values()].filter(({ spec }) => !spec.ingress);
    const stored = [...view.secrets.values()];
    switch (dice.int(11)) {
      case 0: {
        if (overlays.length === 0 || dice.chance(500)) return this.#createNetwork(manager);
        const { id: ref, spec } = dice.pick(overlays);
        return ask(this.#around, `remove ${spec.name}`, (call) => api.removeNetwork({ ref, when_unused: false }, call));
      }
      case 1: {
        if (stored.length === 0 || dice.chance(500)) return this.#createSecret(manager);
        const { id: ref, spec } = dice.pick(stored);
        return ask(this.#around, `remove ${spec.name}`, (call) => api.removeSecret({ ref, when_unused: false }, call));
      }
      case 2:
      case 3:
        if (nodes.length <= 2) return;
        return ask(this.#around, `remove ${node.id}`, (call) => api.removeNode({ ref: node.id, force: true }, call));
      case 4:
      case 5:
      case 6:
      case 7:
        return this.#change(manager, node, { role: node.spec.role === 'manager' ? 'worker' : 'manager' });
      default:
        return this.#change(manager, node, dice.pick(SETTINGS));
    }
  }

  /**
   * Makes all nodes active. A node that was away while all managers that it
   * knew were demoted cannot find the others by itself, so it is given their addresses.
   */
  repair(manager: Manager): void {
    const { members } = this.#cluster;
    for (const node of manager.metricsSource.store.view.nodes.values())
      if (node.spec.availability !== 'active') this.#change(manager, node, { availability: 'active' });
    const addrs = members.flatMap((host) => (host.manager ? host.addr : []));
    for (const host of members) if (!host.managers.some((addr) => addrs.includes(addr))) host.managers = addrs;
  }

  #change({ api }: Manager, { id, version, spec }: Node, change: Partial<Node['spec']>): void {
    const request = { ref: id, version: version.index, spec: { ...spec, ...change }, force: false };
    ask(this.#around, `${id} is to have ${JSON.stringify(change)}`, (call) => api.updateNode(request, call));
  }
  /** In a small subnet, addresses are soon used again. */
  #createNetwork({ api }: Manager): void {
    const { dice } = this.#around;
    const name = `net${++this.#count}`;
    const ipam = dice.chance(500) ? { ipam: { configs: [{ subnet: `172.28.${this.#count}.0/26` }] } } : {};
    const attachable = !ipam.ipam && dice.chance(400);
    const request = networks.canonical({ spec: { name, driver_config: { name: 'overlay' }, attachable, ...ipam } });
    ask(this.#around, `create ${name}`, (call) => api.createNetwork(request, call));
  }
  #createSecret({ api }: Manager): void {
    const name = `secret${++this.#count}`;
    const request = secrets.canonical({ spec: { name, data: Buffer.from(name) } });
    ask(this.#around, `create ${name}`, (call) => api.createSecret(request, call));
  }
}
