/** The faults of the history test on simulated hosts. A simulated disk syncs each write at once. */
import type { Fault } from '../../../history/backend.js';
import type { Cancel } from '../../../lib/clock.js';
import type { Cluster } from '../cluster.js';
import type { Host } from '../host/host.js';
import type { Containers } from './containers.js';
import type { DiskFiller } from './full-disk.js';

export class HostFaults {
  readonly #cluster: Cluster;
  readonly #containers: Containers;
  readonly #filler: DiskFiller;
  readonly #active = new Set<Fault>();

  constructor(cluster: Cluster, containers: Containers, filler: DiskFiller) {
    this.#cluster = cluster;
    this.#containers = containers;
    this.#filler = filler;
  }

  /** Whether the daemon answers commands. That also concerns a host in no swarm, whose daemon is not simulated. */
  isResponsive(host: Host): boolean {
    const types: Fault['type'][] = ['power-loss', 'kill-daemon', 'stall-daemon', 'kill-engine', 'stall-engine'];
    return !types.some((type) => this.#has(host, type));
  }

  inject(host: Host, fault: Fault): Cancel {
    const active = { ...fault };
    this.#active.add(active);
    const undo = this.#begin(host, fault);
    return () => {
      this.#active.delete(active);
      undo?.();
      this.#restart(host);
    };
  }

  #begin(host: Host, { type, choice }: Fault): Cancel | undefined {
    const { network, hosts } = this.#cluster;
    const addresses = hosts.map(({ ip }) => ip);
    switch (type) {
      case 'cut':
        return network.cut(host.ip, addresses);
      case 'full-disk':
        return choice === 0 ? this.#filler.fillTo(host, 0.93) : this.#filler.flood(host);
      case 'stall-daemon':
        return host.daemon?.stall();
      case 'stall-engine':
        return host.engine.hang();
      case 'kill-daemon':
        return void host.kill();
      case 'kill-engine':
        return void host.engine.disconnect();
      case 'kill-container': {
        const running = this.#containers.running.filter((each) => each.host === host);
        const victim = running[choice % running.length];
        return victim && void host.engine.exit(victim.container.id, 137);
      }
      case 'power-loss': {
        const heal = network.cut(host.ip, addresses);
        host.powerOff();
        return heal;
      }
    }
  }

  /** Starts what no fault keeps down any longer. */
  #restart(host: Host): void {
    if (this.#has(host, 'power-loss')) return;
    if (!host.isOn) host.powerOn();
    if (this.#has(host, 'kill-engine')) host.engine.disconnect();
    // An engine without live restore ends the containers that it finds.
    else if (!host.engine.isUp) host.engine.restarted();
    if (this.#has(host, 'kill-daemon')) host.kill();
    else host.start();
  }
  #has({ hostname }: Host, type: Fault['type']): boolean {
    return [...this.#active].some((fault) => fault.host === hostname && fault.type === type);
  }
}
