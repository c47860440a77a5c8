/** A host with its copy of the database, its clone and its client. It keeps the contract of `StandbyCall`. */
import type { StandbyCallResult, StandbyCall, StandbyPair } from '../../manager/data/standby/pair.js';
import { decideServerAction } from '../../manager/data/standby/step.js';
import type { Dice } from '../dice.js';
import { Database } from './database.js';
import type { Ledger } from './ledger.js';

export interface Surroundings {
  dice: Dice;
  ledger: Ledger;
  hosts: readonly Host[];
  unique(): number;
}

/** `frozen`: its daemon, while its containers run. `cut`: from all others. `unheard`: only from the managers. */
export type HostFault = 'off' | 'frozen' | 'cut' | 'unheard' | 'no replication' | 'slow disk';

export class Host {
  readonly name: string;
  readonly faults = new Set<HostFault>();
  copy: Database | undefined;
  clone: { name: string; standbyId: string; source: Database; wal: number[] } | undefined;
  /** The last record that has reached it. */
  #known: StandbyPair | undefined;
  readonly #around: Surroundings;

  constructor(name: string, around: Surroundings) {
    this.name = name;
    this.#around = around;
  }

  get answersManagers(): boolean {
    return !this.#has('off', 'frozen', 'cut', 'unheard');
  }
  get server(): Database | undefined {
    return this.copy?.isRunning ? this.copy : undefined;
  }
  get isStreaming(): boolean {
    return this.#around.hosts.some((host) => host.server && host.server === this.clone?.source && this.#reaches(host));
  }

  install(data: Pick<Database, 'epoch' | 'origin' | 'wal'>): void {
    this.copy = new Database(data, (by, position) => this.#around.ledger.confirm(by, position));
  }
  stopServer(): void {
    if (this.copy) this.copy.isRunning = false;
  }

  obey(pair: StandbyPair): void {
    this.#known = pair;
    const order = decideServerAction(pair, this.name);
    if (order === 'run') this.copy?.start();
    if (order === 'stop') this.stopServer();
    if (order !== 'keep' && this.clone?.standbyId !== pair.standby?.id) this.clone = undefined;
  }

  /** A moment of its containers. A client on the host reaches its server, whatever the network does. */
  work(): void {
    const { dice } = this.#around;
    if (dice.chance(100)) this.server?.reload();
    if (dice.chance(700)) this.server?.write(this.#around.unique());
    if (!this.clone && dice.chance(200)) this.#takeClone();
    if (!this.clone || !this.isStreaming || (this.#has('slow disk') && dice.chance(950))) return;
    const { name, source, wal } = this.clone;
    wal.push(...source.wal.slice(wal.length, wal.length + dice.int(8)));
    source.acknowledge(name, wal.length);
  }

  /** Undefined: it has failed. */
  serve(call: StandbyCall): StandbyCallResult | undefined {
    const { server, copy } = this;
    switch (call.kind) {
      case 'require':
        if (!server) return undefined;
        server.rule ??= call.rule;
        if (server.rule.token !== call.rule.token) return 'refused';
        server.reload();
        return { barrier: BigInt(server.wal.length) };
      case 'release':
        if (server?.rule?.token === call.rule.token) server.rule = undefined;
        return server && 'done';
      case 'promote':
        return this.#promote(call.clone, call.epoch);
      case 'reclaim':
        if (copy?.epoch === call.found) copy.epoch = call.epoch;
        return copy?.epoch === call.epoch ? 'done' : 'refused';
    }
  }

  #promote(origin: string, epoch: number): StandbyCallResult | undefined {
    const { copy, clone } = this;
    if (copy?.origin === origin) return 'done';
    if (clone?.name !== origin || (copy?.epoch ?? 0) >= epoch) return 'refused';
    if (this.server) return undefined;
    this.install({ epoch, origin, wal: [...clone.wal] });
    this.clone = undefined;
    return 'done';
  }

  #takeClone(): void {
    const { standby, primary } = this.#known ?? {};
    const source = this.#around.hosts.find((host) => host.name === primary && this.#reaches(host))?.server;
    if (standby?.node !== this.name || !source) return;
    const name = `clone-${this.#around.unique()}`;
    this.clone = { name, standbyId: standby.id, source, wal: source.wal.slice(0, -5) };
  }

  #reaches(other: Host): boolean {
    return ![this, other].some((host) => host.#has('off', 'cut', 'no replication'));
  }
  #has(...faults: HostFault[]): boolean {
    return faults.some((fault) => this.faults.has(fault));
  }
}
