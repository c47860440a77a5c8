import { GATEWAY, inSwitch, MAIN_BRIDGE, startInit } from './host.js';
import type { Lab } from './lab.js';
import type { ProcessId } from './processes.js';
import { must } from './run.js';

const counts = new WeakMap<Lab, number>();
/** Numbers the routers of a lab and their addresses. */
function nextNumber(lab: Lab): number {
  const number = (counts.get(lab) ?? 0) + 1;
  counts.set(lab, number);
  return number;
}
const outerAddressOf = (number: number): string => `10.77.0.${200 + number}`;

/**
 * A router as in a home. Its hosts share a private network and one outer address. It keeps their source ports where it
 * can, and lets only answers in.
 */
export class Nat {
  /** Also the name of its port at the switch. */
  readonly name: string;
  readonly #lab: Lab;
  readonly #init: ProcessId;
  #outerAddress = '';

  private constructor(lab: Lab, name: string, init: ProcessId) {
    this.name = name;
    this.#lab = lab;
    this.#init = init;
  }

  /** Puts a new router before hosts. That changes their addresses: behind the first, h2 has 192.168.1.2. */
  static async before(lab: Lab, hosts: readonly string[]): Promise<Nat> {
    const number = nextNumber(lab);
    const [name, bridge, prefix] = [`nat${number}`, `lan${number}`, `192.168.${number}`];
    const gateway = `${prefix}.254`;
    const nat = new Nat(lab, name, await startInit(lab.name, name));
    const cables = `link add ${bridge} up type bridge
      link add ${name} up master ${MAIN_BRIDGE} type veth peer name wan netns ${nat.#init.pid}
      link add ${name}-lan up master ${bridge} type veth peer name lan netns ${nat.#init.pid}`;
    await lab.atSwitch(['ip', '-batch', '-'], { input: cables });
    await nat.#run(`ip link set wan up; ip link set lan up; ip address add ${gateway}/24 dev lan`);
    await nat.#takeAddress(outerAddressOf(number));
    for (const host of hosts) await lab.rewire(host, { address: `${prefix}.${host.slice(1)}`, gateway, bridge });
    return nat;
  }

  /** The address that other hosts see. */
  get outerAddress(): string {
    return this.#outerAddress;
  }

  /** Takes a new outer address and forgets all connections, as after a reconnect to the provider. */
  changeAddress(): Promise<void> {
    return this.#takeAddress(outerAddressOf(nextNumber(this.#lab)));
  }

  /** Forwards a port of the outer address to the same port of a host. */
  forward(protocol: 'tcp' | 'udp', port: number, host: string): Promise<void> {
    const rule = `iifname wan fib daddr type local ${protocol} dport ${port} dnat to ${this.#lab.address(host)}`;
    return this.#run(`nft add rule ip router forwarded_ports ${rule}`);
  }

  /** Gives each new flow a random source port, as a carrier's NAT does. Peers cannot guess it to connect from both sides. */
  randomizePorts(): Promise<void> {
    const chain = 'type nat hook postrouting priority 90; oifname wan masquerade fully-random;';
    return this.#run(`nft 'add table ip symmetric { chain ports { ${chain} }; }'`);
  }

  async #takeAddress(address: string): Promise<void> {
    await this.#run(`ip -4 address flush dev wan
      ip address add ${address}/24 dev wan
      ip route add default via ${GATEWAY}
      conntrack --flush`);
    this.#outerAddress = address;
  }

  async #run(script: string): Promise<void> {
    await must(inSwitch(this.#init, ['sh', '-ec', script]));
  }
}
