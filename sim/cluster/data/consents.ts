/** Decides whether the user has agreed to what the cluster does to a disk, and tells the ledgers. */
import type { Cancel, Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { formatStandbyName } from '../../../model/volume/standby.js';
import { rule } from '../../context.js';
import type { Cluster } from '../cluster.js';
import type { Copy, Writes } from '../host/disk.js';
import type { DiskObserver } from '../host/handlers.js';
import type { Host } from '../host/host.js';
import type { Servers } from '../postgres/servers.js';
import type { Surroundings } from '../surroundings.js';
import type { Contacts } from './contacts.js';
import type { Ledger } from './ledger.js';
import { DB, type Setup } from './stack.js';

/** By then, the managers know that a node or a standby is back. */
const NOTICE: Millis = 10_000;

/** `remove`: of stale copies. `force`: of any copy. */
export type Consent = 'restore' | 'promote' | 'remove' | 'force';

interface Parts {
  readonly around: Surroundings;
  readonly setup: Setup;
  readonly cluster: Cluster;
  readonly servers: Servers;
  readonly contacts: Contacts;
  readonly ledgers: ReadonlyMap<string, Ledger>;
  ledgerOf(name: string): Ledger;
}

export class Consents implements DiskObserver {
  readonly counts = {
    failovers: 0,
    switchovers: 0,
    'lagging promotions': 0,
    restores: 0,
    'restores on loss': 0,
    'deleted clones': 0,
  };
  /** By the volume's name: what its last restore has given up, of the writes since the loss before. */
  readonly lostByRestore = new Map<string, Writes>();
  readonly #site: Parts;
  readonly #given = new Set<{ to: Consent; volumes: readonly string[] }>();
  /** Until when `x-on-loss: restore` applies. */
  #lossUntil: Millis = 0;

  constructor(site: Parts) {
    this.#site = site;
  }

  give(to: Consent, volumes: readonly string[]): Cancel {
    const consent = { to, volumes };
    this.#given.add(consent);
    return () => void this.#given.delete(consent);
  }
  look(): void {
    const { cluster, contacts, setup, around } = this.#site;
    const isLost = (host: Host): boolean =>
      host.disk.volumes.has(DB) &&
      (contacts.awayFor(host) > limits.restore_after_loss_ms - NOTICE || !cluster.members.includes(host));
    if (setup.onLoss === 'restore' && cluster.hosts.some(isLost)) this.#lossUntil = around.clock.now() + NOTICE;
  }

  noteRestored(host: Host, name: string): void {
    const ledger = this.#site.ledgers.get(name);
    const isAsked = this.#has('restore', name);
    if (!ledger || !(isAsked || (name === DB && this.#isLossAccepted()))) return;
    const { writes } = host.disk.mount(name);
    this.counts[isAsked ? 'restores' : 'restores on loss']++;
    this.lostByRestore.set(name, ledger.sinceLastChoice & ~writes);
    ledger.goOnWith(writes, host);
  }
  notePromoted(host: Host, name: string): void {
    const { contacts } = this.#site;
    const ledger = this.#site.ledgerOf(name);
    const { writes } = host.disk.mount(name);
    if ((ledger.owed & ~writes) !== 0n) this.counts['lagging promotions']++;
    else this.counts[ledger.last && contacts.awayFor(ledger.last.host) > 0 ? 'failovers' : 'switchovers']++;
    if (this.#has('promote', name) || this.#isLossAccepted()) ledger.goOnWith(writes, host);
  }
  noteRemoved(host: Host, name: string, copy: Copy): void {
    const { cluster, ledgers } = this.#site;
    const ledger = ledgers.get(originOf(copy));
    if (!ledger || copy.writes === 0n) return;
    const place = `${host.id}:${name}`;
    if (this.#has('force', ledger.name)) return ledger.keepOnly(~copy.writes);
    const others = cluster.hosts
      .flatMap(({ disk }) => [...disk.volumes.values()])
      .filter((other) => originOf(other) === ledger.name);
    const lost = others.reduce((left, { writes }) => left & ~writes, ledger.owed & copy.writes);
    rule(lost === 0n, 'no last copy is removed', () => `${place} had the only copy of ${ledger.told(lost)}`);
    if (this.#has('remove', ledger.name)) return;
    this.counts['deleted clones']++;
    ledger.noteDeletedByCluster(place, copy.writes);
  }

  #has(to: Consent, name: string): boolean {
    return [...this.#given].some((consent) => consent.to === to && consent.volumes.includes(name));
  }
  /** `x-on-loss: restore` accepts no loss that a standby could prevent. */
  #isLossAccepted(): boolean {
    const { around, servers, contacts } = this.#site;
    const [now, { owed }] = [around.clock.now(), this.#site.ledgerOf(DB)];
    const isWhole = servers
      .running('standby')
      .some(
        ({ host, copy, startedAt }) =>
          copy.database &&
          (owed & ~copy.writes) === 0n &&
          Math.min(contacts.connectedFor(host), now - startedAt) > NOTICE,
      );
    return now < this.#lossUntil && !isWhole;
  }
}

/** Returns the name of the volume whose writes the copy has. */
const originOf = ({ of }: Copy): string => (of.startsWith(formatStandbyName('')) ? DB : of);
