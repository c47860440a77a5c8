/** One seed of a database with a standby: faults, a time of rest, and a last loss of the primary's host. */
import type { Millis } from '../../lib/clock.js';
import { Dice } from '../dice.js';
import { EventQueue } from '../event-queue.js';
import { Host, type HostFault } from './host.js';
import { Ledger, Violation } from './ledger.js';
import { DELAY_MAX, Managers, type Setting } from './managers.js';

export interface StandbyOutcome {
  confirmed: number;
  failovers: number;
  failure?: string;
}

const HOST_FAULTS: HostFault[] = ['off', 'frozen', 'cut', 'unheard', 'no replication', 'slow disk'];
const FAULT_MAX: Millis = 8000;
const HEALING: Millis = 30_000;

class World implements Setting {
  readonly events = new EventQueue();
  readonly ledger = new Ledger();
  readonly dice: Dice;
  readonly hosts: Host[];
  readonly trace: Setting['trace'];
  readonly #managers: Managers;
  #count = 0;

  constructor(seed: number, print?: (line: string) => void) {
    this.dice = new Dice(seed);
    this.trace = print && ((what, details = {}) => print(`${this.events.now.toFixed(0)} ${what} ${shown(details)}`));
    this.hosts = Array.from({ length: this.dice.between(2, 4) }, (_, at) => new Host(`h${at + 1}`, this));
    this.hosts[0]?.install({ epoch: 1, origin: '', wal: [] });
    this.#managers = new Managers({ epoch: 1, primary: 'h1', standby: undefined, phase: { is: 'async' } }, this);
    for (const host of this.hosts) {
      this.#repeat(200, () => host.work());
      this.#repeat(400, () => this.#managers.heartbeat(host));
    }
  }

  unique(): number {
    return ++this.#count;
  }

  /** Each seed has only some kinds of faults, since frequent ones would hide what needs a quiet moment. */
  suffer(ms: Millis): void {
    const { dice, events } = this;
    const all = dice.shuffled(Object.entries(this.#faults()));
    const kinds = all.slice(0, dice.between(2, all.length));
    const pause = dice.pick([1000, 3000, 6000]);
    this.#managers.unreliability = dice.pick([0, 100, 400]);
    while (events.now < ms) {
      this.#pass(dice.span(0, pause));
      const [[name, strike], host] = [dice.pick(kinds), dice.pick(this.hosts)];
      this.trace?.(name, { host: host.name });
      strike(host);
    }
  }

  /** Only a failover that works shows that the database is protected again. */
  heal(): void {
    this.#managers.unreliability = 0;
    this.#managers.desired = 'standby';
    this.#expectCommits(FAULT_MAX + DELAY_MAX + HEALING, 'no commit is confirmed after the faults');
    const [primary, ...others] = this.hosts.filter(({ server }) => server);
    if (others.length > 0) throw new Violation('a former primary still runs');
    primary?.faults.add('off');
    primary?.stopServer();
    this.#expectCommits(5000, 'the database is unprotected after the faults');
  }

  #faults(): Record<string, (host: Host) => unknown> {
    const managers = this.#managers;
    const later = (undo: () => unknown): void =>
      this.events.after(this.dice.span(0, this.dice.pick([1000, FAULT_MAX])), undo);
    const onHost = (fault: HostFault) => (host: Host) => {
      host.faults.add(fault);
      if (fault === 'off') host.stopServer();
      later(() => host.faults.delete(fault));
    };
    const request = (desired: Managers['desired']) => () => {
      managers.desired = desired;
      later(() => (managers.desired = 'standby'));
    };
    return {
      ...Object.fromEntries(HOST_FAULTS.map((fault) => [fault, onHost(fault)])),
      'crashed server': (host) => host.stopServer(),
      'deleted clone': (host) => (host.clone = undefined),
      'lost leader': () => managers.elect(),
      'restored managers': () => managers.restore(),
      'lost quorum': () => {
        managers.hasQuorum = false;
        later(() => (managers.hasQuorum = true));
      },
      switchover: request('switchover'),
      'removed key': request('no standby'),
    };
  }

  #expectCommits(after: Millis, otherwise: string): void {
    this.#pass(after);
    const before = this.ledger.confirmed;
    this.#pass(3000);
    if (this.ledger.confirmed === before) throw new Violation(otherwise);
  }
  #pass(ms: Millis): void {
    this.events.run(this.events.now + ms);
  }
  #repeat(pauseMax: Millis, work: () => void): void {
    this.events.after(this.dice.span(1, pauseMax), () => {
      work();
      this.#repeat(pauseMax, work);
    });
  }
}

const shown = (details: object): string =>
  JSON.stringify(details, (_, value: unknown) => (typeof value === 'bigint' ? Number(value) : value));

export function simulateStandby(seed: number, seconds: number, print?: (line: string) => void): StandbyOutcome {
  const world = new World(seed, print);
  const counts = () => ({ confirmed: world.ledger.confirmed, failovers: world.ledger.failovers });
  try {
    world.suffer(seconds * 1000);
    world.heal();
    return counts();
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    return { ...counts(), failure: error.message };
  }
}
