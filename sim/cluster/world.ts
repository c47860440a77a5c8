/**
 * A whole cluster in virtual time: managers, agents and engines, with users that change things and hosts that fail. The
 * seed determines everything.
 *
 * 1. Users work while all kinds of faults occur.
 * 2. The faults end. The stack must heal by itself, and services that cannot work are repaired.
 * 3. After some time without changes, everything must run as requested.
 * 4. A service gets a route while its task is outdated, which none is at rest. The proxies must follow.
 */
import { must } from '../../lib/assert.js';
import type { Millis } from '../../lib/clock.js';
import type { Manager } from '../../manager/manager.js';
import type { Commit, StoreView } from '../../manager/store/types.js';
import { rule, Violation } from '../context.js';
import { Cluster } from './cluster.js';
import { Faults } from './faults.js';
import { NodeCalls } from './host/node-calls.js';
import { recordLines } from './record-lines.js';
import { checkAddresses } from './rules/addresses.js';
import { checkClaims, checkRoutes } from './rules/routes.js';
import { checkAtRest } from './rules/at-rest.js';
import { NodeRules } from './rules/nodes.js';
import { PreparedTaskRules } from './rules/prepared-tasks.js';
import { ReleaseRules } from './rules/releases.js';
import { SlownessRules } from './rules/slowness.js';
import { Ledger } from './rules/ledger.js';
import { VolumeRules } from './rules/volumes.js';
import type { Run } from './run.js';
import type { Surroundings } from './surroundings.js';
import { Admin } from './users/admin.js';
import { DataOwner } from './users/data-owner.js';
import { Database } from './users/database.js';
import { HostAdmin } from './users/host-admin.js';
import { ReleaseTeam } from './users/release-team.js';
import { createSite, routeSite } from './users/site-owner.js';
import { isPinned, Specs } from './users/specs.js';
import { Workload } from './users/workload.js';

/**
 * Time for the cluster to come to rest. Crash loops are slowed down to one start a minute, and updates monitor their
 * tasks. A deploy that makes no progress fails after ten minutes.
 */
const PATIENCE: Millis = 15 * 60_000;
/** These rules depend on no update and no restart, so they get less. */
const PROMPT = ['a leader', 'nodes return', 'roles settle', 'networks as stored', 'secrets go with their tasks'];
const PROMPT_PATIENCE: Millis = 60_000;
/** How long it must stay at rest. */
const QUIET: Millis = 10_000;
const LOOK: Millis = 2_000;

export class ServiceWorld {
  readonly #run: Run;
  readonly around: Surroundings;
  readonly #cluster: Cluster;
  readonly #faults: Faults;
  readonly #ledger: Ledger;
  readonly #volumes: VolumeRules;
  readonly #prepared = new PreparedTaskRules();
  readonly #releases: ReleaseRules;
  readonly #nodes: NodeRules;
  readonly #slowness: SlownessRules;
  readonly #admin: Admin;
  readonly #workload: Workload;
  readonly #hostAdmin: HostAdmin;
  readonly #owner: DataOwner;
  /** Two of three worlds have volumes. */
  readonly #database: Database | undefined;
  /** Half of those restore their managers. Two of three other worlds have a stack. */
  readonly #team: ReleaseTeam | undefined;

  constructor(run: Run) {
    const { around } = run;
    const cluster: Cluster = new Cluster(around, {
      nodeCalls: (host, caller) => calls.from(host, caller),
      onStart: (host, volumes) => run.judge(() => this.#ledger.noteStart(host, volumes)),
      onCommit: (commit, view) => run.judge(() => this.#checkCommit(commit, view)),
      onAssignments: (host, assignments) => run.judge(() => this.#nodes.noteAssignments(host, assignments)),
    });
    this.#run = run;
    this.around = around;
    this.#cluster = cluster;
    this.#faults = new Faults(cluster, around);
    this.#ledger = new Ledger(cluster, around);
    this.#volumes = new VolumeRules(cluster, around.clock);
    this.#releases = new ReleaseRules(around.trace);
    this.#slowness = new SlownessRules(cluster, this.#faults, around, isPinned);
    this.#nodes = new NodeRules(cluster, this.#slowness.history, around);
    const calls: NodeCalls = new NodeCalls(cluster, around, this.#ledger);
    const hasVolumes = around.dice.chance(667);
    const restores = hasVolumes && around.dice.chance(500);
    const specs = new Specs(around.dice, { hasVolumes });
    this.#admin = new Admin(cluster, around);
    this.#workload = new Workload(specs, around);
    this.#hostAdmin = new HostAdmin(cluster, around, () => this.#nodes.noteRestore());
    this.#owner = new DataOwner(cluster, around, this.#ledger);
    const helps = { cluster, specs, faults: this.#faults, owner: this.#owner, hostAdmin: this.#hostAdmin };
    this.#database = hasVolumes ? new Database(helps, around, { restores }) : undefined;
    this.#team = !restores && around.dice.chance(667) ? new ReleaseTeam(this.#releases, around) : undefined;
  }

  get counts(): Record<string, number> {
    const starts = this.#cluster.hosts.flatMap(({ engine }) => engine.calls.filter((call) => call === 'start')).length;
    const parts = [this.#nodes, this.#slowness, this.#hostAdmin, this.#ledger, this.#owner, this.#releases];
    return parts.reduce((all, { counts }) => ({ ...all, ...counts }), { starts, ...this.#prepared.counts });
  }

  async run(seconds: number): Promise<void> {
    const { dice, trace } = this.around;
    const team = this.#team;
    await this.#begin();
    const end = this.#run.now + seconds * 1000;
    while (this.#run.now < end) {
      await this.#pass(dice.pick([1, 20, 100, 500, 2_000, 5_000]));
      this.#act();
    }
    while (this.#database?.isBusy) await this.#pass(1_000);
    trace('no more faults');
    this.#faults.end();
    // The stack must serve without help, and its deploy must end. Only then does it get a release that can work.
    if (team) {
      await this.#until(0, () => this.#releases.checkHealed(this.#cluster.view));
      await this.#until(0, () => this.#releases.checkEnded(this.#cluster.view), team);
      team.shipGood(this.#leader());
    }
    await this.#until(QUIET, () => this.#checkAtRest(), team);
    if (!team) await this.#addRoute(); // the stack publishes port 443, which rules out routes
    trace(`all is well after ${this.#cluster.view.index} entries`);
  }

  async #begin(): Promise<void> {
    this.#cluster.found();
    await this.#pass(1_500);
    this.#admin.prepare(this.#leader());
    await this.#pass(100);
    if (this.#database) {
      this.#database.prepare();
      await this.#pass(6_000);
    }
    if (!this.#team || !this.around.dice.chance(800)) return;
    this.#team.shipGood(this.#leader());
    await this.#pass(12_000);
  }
  async #addRoute(): Promise<void> {
    const cluster = this.#cluster;
    createSite(this.#leader(), this.around);
    await this.#until(0, () => this.#checkAtRest());
    routeSite(this.#leader(), this.around);
    await this.#until(0, () => cluster.members.forEach((host) => checkRoutes(host, cluster.view)));
  }
  #act(): void {
    const { dice } = this.around;
    const { managers } = this.#cluster;
    if (managers.length === 0 || dice.chance(330)) return this.#faults.strike();
    if (dice.chance(50)) return this.#hostAdmin.act();
    if (this.#database && dice.chance(450))
      return !this.#database.isBusy && dice.chance(700) ? this.#database.act() : this.#owner.act();
    const user = dice.chance(200) ? this.#admin : this.#team && dice.chance(550) ? this.#team : this.#workload;
    user.act(dice.pick(managers));
  }

  /**
   * Repairs and waits until the rules have held for `quiet`. Throws the last Violation if that takes longer than
   * `PATIENCE`. `promoter` promotes canaries meanwhile.
   */
  async #until(quiet: Millis, check: () => void, promoter?: ReleaseTeam): Promise<void> {
    const begun = this.#run.now;
    let broken: { rule: string; since: Millis } | undefined;
    for (let goodSince = Infinity; this.#run.now - goodSince < quiet;) {
      const leader = this.#cluster.leader?.manager;
      if (leader) {
        this.#hostAdmin.repair();
        this.#admin.repair(leader);
        this.#database?.repair();
        this.#owner.repair();
        this.#workload.repair(leader); // also updates that have paused since then because of a broken version
        promoter?.promote(leader);
      }
      await this.#pass(LOOK);
      try {
        this.#leader();
        check();
        broken = undefined;
        goodSince = Math.min(goodSince, this.#run.now);
      } catch (error) {
        goodSince = Infinity;
        if (!(error instanceof Violation)) throw error;
        const now = this.#run.now;
        if (broken?.rule !== error.rule) broken = { rule: error.rule, since: now };
        if (now - begun > PATIENCE || (PROMPT.includes(error.rule) && now - broken.since > PROMPT_PATIENCE))
          throw error;
      }
    }
  }
  #leader(): Manager {
    const { leader } = this.#cluster;
    rule(leader !== undefined, 'a leader', () => 'no manager leads');
    return must(leader.manager, 'the manager of the leader');
  }
  async #pass(ms: Millis): Promise<void> {
    for (let left = ms; left > 0; left -= 1_000) {
      await this.#run.advance(Math.min(left, 1_000));
      await this.#hostAdmin.whileTimeStands();
      this.#slowness.look();
      this.#nodes.look();
      this.#volumes.look();
      this.#ledger.look();
    }
  }

  #checkAtRest(): void {
    checkAtRest(this.#cluster);
    this.#ledger.checkAtRest();
    this.#prepared.checkAtRest(this.#cluster.view);
  }
  #checkCommit(commit: Commit, view: StoreView): void {
    this.#run.countCommit(this.#cluster);
    if (this.around.showsLogs) recordLines(commit).forEach(this.around.trace);
    checkAddresses(commit, view);
    checkClaims(commit, view);
    this.#slowness.noteCommit(commit);
    this.#nodes.noteCommit(commit);
    this.#ledger.noteCommit(commit);
    this.#volumes.noteCommit(commit, view);
    this.#releases.noteCommit(commit, view);
    this.#prepared.noteCommit(commit, view);
  }
}
