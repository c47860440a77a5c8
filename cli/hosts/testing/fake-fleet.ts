/** A swarm with an installer on each host, in memory. */
import { must } from '../../../lib/assert.js';
import { SimClock, type Cancel, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { FEATURE_LEVEL, LAST_RELEASE, VERSION } from '../../../lib/version.js';
import type { LocalStatus } from '../../../proto/gen/swarm/v1/LocalStatus.js';
import { makeNode } from '../../../proto/objects.js';
import type { Node } from '../../../proto/types.js';
import type { Installer, InstallationSurvey, SwitchBuildRequest } from '../installer/requests.js';
import type { Release } from '../release.js';
import { runUpgrade } from '../upgrade/run-upgrade.js';
import { planUpgrade, type UpgradePlan, type UpgradeInspection } from '../upgrade/plan.js';
import type { SwarmView } from '../view.js';

export const OLD: Release = { build: LAST_RELEASE.version, level: LAST_RELEASE.level };
export const NEW: Release = { build: `${VERSION}+abc`, level: FEATURE_LEVEL };

/** What the new version does on a host. `mute`: it never reports. `sick`: it reports that its networks fail. */
export type Fault = 'no-unpack' | 'no-start' | 'mute' | 'sick';

const BROKEN = swarmError('SSH_BROKEN', { host: 'a host', said: 'Broken pipe' });

/** Skips each pause. */
export class RushingClock extends SimClock {
  #passed: Millis = 0;

  override monotonic(): Millis {
    return this.#passed;
  }
  override after(ms: Millis, fn: () => void): Cancel {
    this.#passed += ms;
    queueMicrotask(fn);
    return () => undefined;
  }
}

export class FakeHost implements Installer {
  /** Undefined: no daemon runs. */
  runs: Release | undefined = OLD;
  /** What the managers have heard last. */
  reported = OLD;
  installed = OLD.build;
  builds = new Set([OLD.build]);
  note: Release | undefined;
  fault: Fault | undefined;
  freeBytes = 1e10;
  readonly name: string;
  readonly #fleet: FakeFleet;

  constructor(fleet: FakeFleet, name: string) {
    this.#fleet = fleet;
    this.name = name;
  }

  get isManager(): boolean {
    return this.name.startsWith('m');
  }
  get isUp(): boolean {
    return this.runs !== undefined && !(this.runs === NEW && this.fault === 'mute');
  }
  get node(): Node {
    const { name: id, isManager, isUp, reported } = this;
    const problem = reported === NEW && this.fault === 'sick' ? 'nft fails' : '';
    return makeNode({
      id,
      spec: { role: isManager ? 'manager' : 'worker' },
      description: {
        hostname: id,
        swarm_version: reported.build,
        feature_level: reported.level,
        network_problem: problem,
      },
      status: { state: isUp ? 'ready' : 'down' },
      manager_status: isManager
        ? { leader: this.#fleet.leader === id, reachability: isUp ? 'reachable' : 'unreachable' }
        : null,
    });
  }

  status = () =>
    this.#fleet.call((): LocalStatus | undefined => {
      const manager = this.isManager ? { leader: false, quorum: this.isUp, voter: true, managers: 0 } : null;
      const { role } = this.node.spec;
      const rest = { error: '', cluster_id: '', advertise_addr: '', managers: [] };
      return this.runs && { state: 'active', node_id: this.name, version: this.runs.build, role, manager, ...rest };
    });
  view = () => this.#fleet.view();
  unlock = () => this.#fleet.call(() => undefined);
  survey = () =>
    this.#fleet.call((): InstallationSurvey => {
      const place = { folder: '/usr', bytes: this.freeBytes };
      const room = { programs: place, state: place };
      return { builds: [...this.builds], hasIdentity: true, room, ...(this.note && { upgradingFrom: this.note }) };
    });
  /** An archive is the name of its build. */
  pack = (build: string) => this.#fleet.call(() => build);
  unpack = (build: string) =>
    this.#fleet.call(() => {
      if (this.fault === 'no-unpack')
        throw swarmError('INSTALLER_FAILED', { host: this.name, why: 'the disk is full' });
      this.builds.add(build);
      return build;
    });
  switchTo = ({ from, mayGoBack }: SwitchBuildRequest) =>
    this.#fleet.call(() => {
      this.note = from;
      this.#start(this.fault === 'no-start' ? undefined : NEW);
      if (this.runs) return '';
      if (mayGoBack) this.#return();
      return 'swarmd did not start';
    });
  goBack = () => this.#fleet.call(() => this.#return());
  adopt = (build: string) =>
    this.#fleet.call(() => {
      this.installed = build;
      return '/usr/bin';
    });
  finish = () => this.#fleet.call(() => (this.note = undefined));

  #return(): void {
    if (!this.builds.has(OLD.build)) throw new Error(`${this.name} lacks the old files`);
    if (this.isManager && this.#fleet.level > OLD.level) throw new Error(`${this.name} went below the swarm's level`);
    this.#start(OLD);
    this.note = undefined;
  }
  #start(release: Release | undefined): void {
    this.runs = release;
    if (release && this.isUp) this.reported = release;
    this.#fleet.restarted(this);
  }
}

export class FakeFleet {
  readonly hosts: FakeHost[];
  /** The hosts in the order of their restarts. */
  readonly restarts: string[] = [];
  leader = 'm1';
  level = OLD.level;
  /** After this many calls, the connection breaks: one more call takes effect, and none is answered. */
  callsLeft = Infinity;
  onRestart: (host: FakeHost) => void = () => undefined;

  /** Managers have names that begin with "m". */
  constructor(names: string) {
    this.hosts = names.split(' ').map((name) => new FakeHost(this, name));
  }

  host(name: string): FakeHost {
    return must(
      this.hosts.find((host) => host.name === name),
      name,
    );
  }

  async call<T>(act: () => T): Promise<T> {
    if (this.callsLeft-- < 0) throw BROKEN;
    const result = await Promise.resolve().then(act);
    if (this.callsLeft < 0) throw BROKEN;
    return result;
  }

  view(): Promise<SwarmView> {
    return this.call(() => {
      const managers = this.hosts.filter(({ isManager }) => isManager);
      if (managers.filter(({ isUp }) => isUp).length <= managers.length / 2)
        throw swarmError('INSTALLER_FAILED', { host: 'a manager', why: 'there is no leader' });
      return { level: this.level, nodes: this.hosts.map(({ node }) => node) };
    });
  }

  restarted(host: FakeHost): void {
    this.restarts.push(host.name);
    const levels = this.hosts.filter(({ isManager }) => isManager).map(({ reported }) => reported.level);
    this.level = Math.max(this.level, Math.min(...levels));
    this.onRestart(host);
  }

  async plan(skip: readonly string[] = []): Promise<UpgradePlan> {
    const visits = new Map<string, UpgradeInspection>();
    for (const host of this.hosts.filter(({ name }) => !skip.includes(name)))
      visits.set(host.name, { survey: await host.survey(), status: await host.status() });
    return planUpgrade({ view: await this.view(), inspections: visits, target: NEW, packageBytes: 10e6 });
  }

  async upgrade(): Promise<void> {
    const plan = await this.plan();
    if (plan.obstacles.length > 0) throw new Error(plan.obstacles.join('\n'));
    const hosts = new Map(this.hosts.map((host) => [host.name, host]));
    const rest = { unlockKey: '', timeout: 2_000, clock: new RushingClock(), report: () => undefined };
    await runUpgrade({ plan, archive: NEW.build, hosts, fetchView: () => this.view(), ...rest });
  }
}
