/** Raft as one register with a version check, and leaders that run the real decision on it. */
import type { Millis } from '../../lib/clock.js';
import type { StandbyCall, StandbyPairInput, StandbyPair } from '../../manager/data/standby/pair.js';
import { applyCallResult, decideStandbyStep } from '../../manager/data/standby/step.js';
import type { EventQueue } from '../event-queue.js';
import type { Host, Surroundings } from './host.js';

export interface Setting extends Surroundings {
  events: EventQueue;
  trace?: ((what: string, details?: object) => void) | undefined;
}

const DOWN_AFTER: Millis = 600;
const UNFIT_AFTER: Millis = 4000;
const LAG_MAX = 10;
export const DELAY_MAX: Millis = 15_000;

export class Managers {
  pair: StandbyPair;
  desired: StandbyPairInput['desired'] = 'standby';
  hasQuorum = true;
  /** Of a thousand calls and answers, so many are lost, and so many are delayed for long. */
  unreliability = 0;
  readonly #backups: StandbyPair[] = [];
  readonly #heardAt = new Map<Host, Millis>();
  readonly #setting: Setting;
  #term = 0;

  constructor(pair: StandbyPair, setting: Setting) {
    this.pair = pair;
    this.#setting = setting;
    this.#store(pair);
    this.elect();
  }

  heartbeat(host: Host): void {
    if (!this.hasQuorum || !host.answersManagers) return;
    this.#heardAt.set(host, this.#setting.events.now);
    host.obey(this.pair);
  }

  /** The former leader goes on for a while with the record that it has last seen. */
  elect(): void {
    const { events, dice } = this.#setting;
    const term = ++this.#term;
    let seen = this.pair;
    const reconcile = (): void => {
      if (term === this.#term) seen = this.pair;
      else if (dice.chance(50)) return;
      this.#act(seen, term);
      events.after(dice.span(50, 400), reconcile);
    };
    events.after(dice.span(0, 500), reconcile);
  }

  restore(): void {
    const { dice } = this.#setting;
    this.#store(afterRestore(dice.pick(this.#backups.slice(dice.pick([0, -10, -3])))));
    this.elect();
  }

  #act(seen: StandbyPair, term: number): void {
    const { events, dice } = this.#setting;
    const propose = (next: StandbyPair): void =>
      events.after(dice.span(1, 150), () => {
        if (this.hasQuorum && term === this.#term && this.pair === seen) this.#store(next);
      });
    const step = decideStandbyStep(seen, this.#observe(seen));
    if ('record' in step) propose(step.record);
    if ('call' in step) this.#send(() => this.#deliver(step.call, seen, propose));
  }

  #deliver(call: StandbyCall, seen: StandbyPair, propose: (next: StandbyPair) => void): void {
    const { events, dice, trace } = this.#setting;
    const host = this.#host(call.node);
    if (host?.faults.has('frozen')) return events.after(dice.span(50, 500), () => this.#deliver(call, seen, propose));
    const answer = host?.answersManagers ? host.serve(call) : undefined;
    trace?.('call', { ...call, answer });
    if (answer) this.#send(() => propose(applyCallResult(seen, answer)));
  }
  #send(arrive: () => void): void {
    const { events, dice } = this.#setting;
    if (!dice.chance(this.unreliability))
      events.after(dice.span(1, dice.chance(this.unreliability) ? DELAY_MAX : 100), arrive);
  }

  #store(pair: StandbyPair): void {
    if (pair.primary !== this.pair.primary && this.desired === 'switchover') this.desired = 'standby';
    this.pair = pair;
    this.#backups.push(pair);
    this.#setting.trace?.('record', pair);
  }

  #observe(pair: StandbyPair): StandbyPairInput {
    const { hosts, dice } = this.#setting;
    const silence = this.#silenceOf(this.#host(pair.standby?.node));
    const free = hosts.filter((host) => host.name !== pair.primary && this.#silenceOf(host) < DOWN_AFTER);
    return {
      desired: this.desired,
      primary: this.#askPrimary(pair),
      standby: silence < DOWN_AFTER ? 'up' : silence < UNFIT_AFTER ? 'down' : 'unfit',
      freeNode: dice.shuffled(free)[0]?.name,
      copies: hosts.every((host) => host.answersManagers) ? this.#survey() : undefined,
      unusedId: `id-${this.#setting.unique()}`,
    };
  }
  #survey(): StandbyPairInput['copies'] {
    return this.#setting.hosts.flatMap(({ name, copy, answersManagers }) =>
      copy && answersManagers ? { node: name, epoch: copy.epoch } : [],
    );
  }
  #askPrimary({ primary, standby }: StandbyPair): StandbyPairInput['primary'] {
    const [host, other] = [this.#host(primary), this.#host(standby?.node)];
    if (this.#silenceOf(host) >= DOWN_AFTER) return 'lost';
    if (!host?.answersManagers) return 'silent';
    const { server } = host;
    if (!server) return 'stopped';
    const clone = other?.isStreaming ? other.clone : undefined;
    if (clone?.source !== server || clone.standbyId !== standby?.id) return { rule: server.rule, replica: undefined };
    const isCaughtUp = server.wal.length - clone.wal.length <= LAG_MAX;
    return { rule: server.rule, replica: { clone: clone.name, flushed: BigInt(clone.wal.length), isCaughtUp } };
  }

  #silenceOf(host: Host | undefined): Millis {
    return this.#setting.events.now - ((host && this.#heardAt.get(host)) ?? 0);
  }
  #host(name: string | undefined): Host | undefined {
    return this.#setting.hosts.find((host) => host.name === name);
  }
}

/** Models manager/cluster/recovery/volumes.ts, which the simulation of whole clusters runs. */
function afterRestore(pair: StandbyPair): StandbyPair {
  const epoch = pair.phase.is === 'reclaiming' ? pair.phase.found : pair.epoch;
  return { ...pair, epoch, phase: { is: 'in_doubt' } };
}
