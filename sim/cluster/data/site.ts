/** The parts of a world with a database, and what anybody could see by looking at its hosts. */
import { must } from '../../../lib/assert.js';
import { sleep, type Millis } from '../../../lib/clock.js';
import { parseRule } from '../../../manager/data/standby/postgres/statements.js';
import { Cluster } from '../cluster.js';
import { Faults } from '../faults.js';
import type { Host } from '../host/host.js';
import { NodeCalls } from '../host/node-calls.js';
import { dataOf } from '../postgres/programs.js';
import type { Servers } from '../postgres/servers.js';
import { recordLines } from '../record-lines.js';
import { SlownessRules } from '../rules/slowness.js';
import type { Run } from '../run.js';
import type { Surroundings } from '../surroundings.js';
import { HostAdmin } from '../users/host-admin.js';
import { Consents } from './consents.js';
import { Contacts } from './contacts.js';
import { Ledger } from './ledger.js';
import { DatabaseNames } from './names.js';
import { DB, drawSetup, type Setup } from './stack.js';

export class Site {
  readonly around: Surroundings;
  readonly setup: Setup;
  readonly cluster: Cluster;
  readonly calls: NodeCalls;
  readonly faults: Faults;
  readonly slowness: SlownessRules;
  readonly hostAdmin: HostAdmin;
  readonly contacts: Contacts;
  readonly consents: Consents = new Consents(this);
  readonly names: DatabaseNames = new DatabaseNames(this);
  readonly ledgers: ReadonlyMap<string, Ledger>;

  constructor(run: Run) {
    const around = (this.around = run.around);
    this.setup = drawSetup(around.dice);
    this.cluster = new Cluster(
      around,
      {
        nodeCalls: (host, caller) => this.calls.from(host, caller),
        onStart: () => run.judge(() => this.servers.step()),
        onCommit: (commit) =>
          run.judge(() => {
            run.countCommit(this.cluster);
            if (around.showsLogs) recordLines(commit).forEach(around.trace);
            this.slowness.noteCommit(commit);
          }),
        onAssignments: (host, assignments) => this.contacts.noteAssignments(host, assignments),
      },
      this.setup,
    );
    this.calls = new NodeCalls(this.cluster, around, this.consents);
    this.faults = new Faults(this.cluster, around);
    // All services of the stack are bound to their volumes.
    this.slowness = new SlownessRules(this.cluster, this.faults, around, () => true);
    this.hostAdmin = new HostAdmin(this.cluster, around, () => undefined);
    this.contacts = new Contacts(this.cluster, around.clock);
    this.ledgers = new Map(this.setup.volumes.map((name) => [name, new Ledger(name, this.contacts, around)]));
    for (const host of this.cluster.hosts) host.bootId = 'first';
  }

  get servers(): Servers {
    return this.calls.servers;
  }
  /** The host that has last confirmed a commit. */
  get primary(): Host {
    return this.homeOf(DB);
  }
  /** Any host, if no standby runs. */
  get standby(): Host {
    return this.servers.running('standby').at(-1)?.host ?? this.anyHost();
  }
  /** Whether commits wait for a standby that has them all. */
  get isProtected(): boolean {
    const { owed } = this.ledgerOf(DB);
    return this.servers
      .running('standby')
      .some(
        ({ session, copy }) =>
          session && session.name === parseRule(dataOf(session.primary).setting)?.clone && (owed & ~copy.writes) === 0n,
      );
  }
  /** Whether each volume has just confirmed a write. */
  get isServing(): boolean {
    const now = this.around.clock.now();
    return [...this.ledgers.values()].every(({ last }) => last?.host.isOn && now - last.at <= 2_000);
  }

  ledgerOf(name: string): Ledger {
    return must(this.ledgers.get(name), `the ledger of ${name}`);
  }
  homeOf(name: string): Host {
    return this.ledgerOf(name).last?.host ?? this.anyHost();
  }
  anyHost(): Host {
    return this.around.dice.pick(this.cluster.hosts);
  }

  /** Waits for one of the times. */
  wait(...times: Millis[]): Promise<void> {
    return sleep(this.around.clock, this.around.dice.pick(times));
  }
  /** Returns whether it has come true in that time. */
  async until(patience: Millis, isMet: () => boolean): Promise<boolean> {
    for (let waited = 0; waited < patience && !isMet(); waited += 500) await sleep(this.around.clock, 500);
    return isMet();
  }
}
