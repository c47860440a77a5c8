/**
 * Decides which networks a deploy of a stack must create. As in Docker, an existing network is never changed, because
 * containers use it. If the stack file differs from the existing network, the plan lists the ignored changes in `kept`.
 */
import { mapNetworkTargets } from '../../model/network/targets.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { formatBlock, blocksOverlap, parseBlock, type IpBlock } from '../../lib/ip.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { suggestName } from '../../lib/suggestion.js';
import { ensureStackOwnsNetwork } from '../../model/stack/network-owner.js';
import { makeNetwork } from '../../proto/objects.js';
import type { Network, NetworkSpec, ServiceSpec } from '../../proto/types.js';
import { diffFields, type FieldChange } from '../../model/words/field-changes.js';
import { createEmptyChanges, type NetworkOperation } from './operations.js';
import { diffNewNetwork } from '../../model/words/differences.js';
import type { StackNetwork } from '../stack-specs.js';

export class NetworkPlanner {
  /** Errors for missing external networks. The plan fails if there are any. */
  readonly missing: SwarmError[] = [];
  readonly #stack: string;
  readonly #wanted: readonly StackNetwork[];
  /** The networks that exist in the cluster. */
  readonly stored: readonly Network[];
  /** Network ids by the names in the files. A network that is not created yet has no entry. */
  readonly #idByName = new Map<string, string>();
  /** Subnets of existing networks, and those that new networks request. */
  readonly #subnets: { block: IpBlock; name: string }[];

  constructor(stack: string, wanted: readonly StackNetwork[], stored: readonly Network[]) {
    this.#stack = stack;
    this.#wanted = wanted;
    // A removed network exists until its last task has stopped, but no service can join it.
    this.stored = stored.filter((network) => !network.pending_delete);
    this.#subnets = this.stored.flatMap(({ spec, state }) => {
      const configs = state?.ipam.length ? state.ipam : (spec.ipam?.configs ?? []);
      return configs.flatMap(({ subnet }) => parseNetworkSubnet(subnet, spec.name));
    });
  }

  /**
   * Returns an operation (`create` or `unchanged`) for each of the stack's own networks, and throws if one cannot be
   * created. Networks with an explicit subnet come first, because that subnet could otherwise be allocated to another
   * network.
   */
  planOperations(): NetworkOperation[] {
    const hasExplicitSubnet = ({ spec }: StackNetwork): boolean => (spec.ipam?.configs ?? []).length > 0;
    const ordered = [
      ...this.#wanted.filter(hasExplicitSubnet),
      ...this.#wanted.filter((wanted) => !hasExplicitSubnet(wanted)),
    ];
    return ordered.flatMap((wanted) =>
      wanted.external ? this.#resolveExternal(wanted) : [this.#planStackNetwork(wanted)],
    );
  }

  #resolveExternal({ name }: StackNetwork): [] {
    const found = this.stored.find(({ spec }) => spec.name === name) ?? this.stored.find(({ id }) => id === name);
    if (found) {
      this.#idByName.set(name, found.id);
      return [];
    }
    const hint = suggestName(
      name,
      this.stored.map(({ spec }) => spec.name),
    );
    const why = `network "${name}" is declared as external, but could not be found${hint || '.'} You need to create a swarm-scoped network before the stack is deployed: "swarm network create ${shellQuote(name)}"`;
    this.missing.push(swarmError('USAGE', { why }));
    return [];
  }

  #planStackNetwork({ name, spec: input }: StackNetwork): NetworkOperation {
    const { spec } = makeNetwork({ spec: input });
    const current = this.stored.find((network) => network.spec.name === name);
    if (!current) {
      this.#reserveSubnets(spec);
      return {
        kind: 'network',
        action: 'create',
        name,
        changes: listInitialFields(spec),
        differences: diffNewNetwork(spec),
        kept: [],
        current: null,
        spec,
      };
    }
    ensureStackOwnsNetwork(current, this.#stack);
    this.#idByName.set(name, current.id);
    const ignoredChanges = diffFields(toComparable(current.spec, spec), toComparable(spec, spec));
    return { kind: 'network', action: 'unchanged', name, ...createEmptyChanges(), kept: ignoredChanges, current, spec };
  }

  /**
   * Refuses overlapping subnets. Managers would refuse them too, but only after the earlier networks have been created.
   */
  #reserveSubnets({ name, ipam }: NetworkSpec): void {
    for (const requested of (ipam?.configs ?? []).flatMap(({ subnet }) => parseNetworkSubnet(subnet, name))) {
      const conflict = this.#subnets.find(({ block }) => blocksOverlap(block, requested.block));
      if (conflict) {
        const taken = `${formatBlock(conflict.block)} of network ${conflict.name}`;
        const why = `network ${name} cannot have the subnet ${formatBlock(requested.block)}: it overlaps with ${taken}`;
        throw swarmError('USAGE', { why });
      }
      this.#subnets.push(requested);
    }
  }

  /**
   * Replaces the names of existing networks by their ids. `withIds` in plan.ts replaces the others once they are
   * created.
   */
  withReferences(spec: ServiceSpec): ServiceSpec {
    return mapNetworkTargets(spec, (name) => this.#idByName.get(name) ?? name);
  }
}

function parseNetworkSubnet(subnet: string, name: string): { block: IpBlock; name: string }[] {
  const block = parseBlock(subnet);
  return block ? [{ block, name }] : [];
}

const listInitialFields = (spec: NetworkSpec): FieldChange[] =>
  diffFields(null, { ...spec, name: '' }).filter(({ new: value }) => value !== false);

/**
 * Returns the fields of a network that can be compared with `wanted`, its spec in the stack file. Addresses are
 * included only where the stack file sets them.
 */
function toComparable({ labels, driver_config, ipam, ...rest }: NetworkSpec, wanted: NetworkSpec): object {
  const configs = (ipam?.configs ?? []).map((config, index) => {
    const { ip_range, gateway } = wanted.ipam?.configs[index] ?? {};
    return {
      subnet: config.subnet,
      ...(ip_range && { ip_range: config.ip_range }),
      ...(gateway && { gateway: config.gateway }),
    };
  });
  return {
    labels,
    ipv6_enabled: rest.ipv6_enabled,
    internal: rest.internal,
    attachable: rest.attachable,
    options: driver_config?.options ?? {},
    ...((wanted.ipam?.configs.length ?? 0) > 0 && { ipam: configs }),
  };
}
