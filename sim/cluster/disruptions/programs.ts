/** The programs in the containers. They take time to start, and answer the nodes' checks. */
import { SERVICE_NAME_LABEL } from '../../../engine/labels.js';
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import { stripPrefixLength } from '../../../lib/ip.js';
import type { Host } from '../host/host.js';
import type { Container } from '../postgres/programs.js';
import { getServiceName, type ServiceSetup } from './stack.js';

export interface ProgramBehavior {
  readonly service: ServiceSetup;
  readonly host: Host;
  readonly container: Container;
  /** The name of its task without the id, such as `shop_kv.2`. */
  readonly slot: string;
  readonly addresses: readonly string[];
  readonly servesFrom: Millis;
}

export class SimulatedPrograms {
  /** When a container last started or ended. */
  changedAt: Millis = 0;
  #running: ProgramBehavior[] = [];
  readonly #stalledSlots = new Set<string>();
  readonly #clock: Clock;
  readonly #services: readonly ServiceSetup[];

  constructor(clock: Clock, services: readonly ServiceSetup[]) {
    this.#clock = clock;
    this.#services = services;
  }

  get serving(): ProgramBehavior[] {
    const now = this.#clock.monotonic();
    return this.#running.filter(({ servesFrom, slot }) => servesFrom <= now && !this.#stalledSlots.has(slot));
  }

  /** `onExit` is called at once, since a gap may be shorter than any interval between two looks. */
  install(host: Host, onExit: () => void): void {
    const { engine, checks } = host;
    for (const { key, startTime } of this.#services) engine.images.set(`${key}:1`, { healthyAfter: startTime + 50 });
    const listServing = (): ProgramBehavior[] => this.serving.filter((program) => program.host === host);
    checks.accepts = (to) => listServing().some(({ addresses }) => addresses.includes(to.host));
    checks.answer = ({ containerId }) =>
      listServing().some(({ container }) => container.id === containerId)
        ? 'passed'
        : { summary: 'its command ended with 1', output: '' };
    const exit = engine.exit.bind(engine);
    engine.exit = (...parameters) => {
      exit(...parameters);
      const running = this.#running.filter(({ container }) => container.state === 'running');
      if (running.length === this.#running.length) return;
      this.#running = running;
      this.changedAt = this.#clock.monotonic();
      onExit();
    };
  }

  noteStart(host: Host): void {
    const now = (this.changedAt = this.#clock.monotonic());
    for (const container of host.engine.containers) {
      if (container.state !== 'running' || this.#running.some((program) => program.container === container)) continue;
      const service = this.#services.find((each) => getServiceName(each) === container.labels[SERVICE_NAME_LABEL]);
      if (!service) continue;
      const slot = container.config.name.split('.', 2).join('.');
      const addresses = host.engine.listAddresses(container.id).map(stripPrefixLength);
      this.#running.push({ service, host, container, slot, addresses, servesFrom: now + service.startTime });
    }
  }

  /** Until cancelled, the programs of this slot run without serving, like a member that catches up with its peers. */
  stall(slot: string): Cancel {
    this.#stalledSlots.add(slot);
    return () => void this.#stalledSlots.delete(slot);
  }
}
