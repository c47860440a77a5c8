import assert from 'node:assert/strict';
import test from 'node:test';
import { swarmError } from '../../../lib/errors.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import type { Reboot } from '../../../proto/gen/swarm/v1/Reboot.js';
import { makeNode } from '../../../proto/objects.js';
import type { HostInspection } from '../rolling/plan.js';
import { FakeFleet, RushingClock, type FakeHost } from '../testing/fake-fleet.js';
import type { SwarmView } from '../view.js';
import { runReboots, type RebootableHost } from './run-reboots.js';
import { planReboots, type RebootPlan, type BootSetup } from './plan.js';

const RELEASE = { build: '0.11.0', level: FEATURE_LEVEL };

/** Its managers are done at once, unless a test says what they wait for. */
class Site {
  readonly fleet: FakeFleet;
  readonly rebooted: string[] = [];
  readonly marks = new Map<string, Partial<Reboot>>();
  readonly stop = new AbortController();
  waitsFor = '';
  own: string | undefined;
  onReboot: (host: FakeHost) => void = () => undefined;
  onPrepare: (name: string) => void = () => undefined;

  constructor(names: string) {
    this.fleet = new FakeFleet(names);
    this.fleet.level = FEATURE_LEVEL;
    for (const host of this.fleet.hosts) host.runs = host.reported = RELEASE;
  }

  readonly view = async (): Promise<SwarmView> => {
    const { level, nodes } = await this.fleet.view();
    const marked = nodes.map((node) => {
      const hasBooted = this.rebooted.includes(node.id) && node.status.state === 'ready';
      if (hasBooted) this.marks.delete(node.id);
      const description = { ...node.description, boot_id: hasBooted ? 'second' : 'first' };
      return makeNode({ ...node, description, reboot: this.marks.get(node.id) ?? null });
    });
    return { level, nodes: marked };
  };

  async plan(names = this.fleet.hosts.map(({ name }) => name)): Promise<RebootPlan> {
    const visits = new Map<string, HostInspection<BootSetup>>();
    for (const name of names) {
      const status = await this.fleet.host(name).status();
      visits.set(name, status ? { survey: { startsAtBoot: true }, status } : { failure: 'no route to host' });
    }
    return planReboots({ view: await this.view(), inspections: visits, localNodeId: this.own, hasAutolock: false });
  }

  async run(names?: string[]): Promise<void> {
    const { steps, obstacles } = await this.plan(names);
    assert.deepEqual(obstacles, []);
    const rebootable = (host: FakeHost): RebootableHost => ({
      status: host.status,
      unlock: host.unlock,
      reboot: () =>
        this.fleet.call(() => {
          this.onReboot(host);
          this.rebooted.push(host.name);
        }),
    });
    const begin = (id: string) =>
      this.fleet.call(() => {
        this.marks.set(id, { state: 'prepared', boot_id: 'first', waits_for: this.waitsFor });
        this.onPrepare(id);
      });
    const hosts = new Map(this.fleet.hosts.map((host) => [host.name, rebootable(host)]));
    const cancel = (id: string) => this.fleet.call(() => this.marks.delete(id));
    const rest = { unlockKey: '', timeout: 60_000, clock: new RushingClock(), report: () => undefined };
    await runReboots({ hosts, fetchView: this.view, begin, cancel, signal: this.stop.signal, ...rest }, steps);
  }
}

test('followers reboot first, then the leader, then workers, and the host of the command last', async () => {
  const site = new Site('w1 m1 m2 m3 w2');
  site.own = 'm2';
  await site.run();
  assert.deepEqual(site.rebooted, ['m3', 'm1', 'w1', 'w2', 'm2']);
});

test('it stops at a host that does not return, and a later run awaits that one first', async () => {
  const site = new Site('m1 m2 m3 w1');
  site.onReboot = (host) => (host.runs = undefined);
  await assert.rejects(site.run(), /stopped at m2: after .*does not answer\n[^]*run: swarm node reboot m3 m1 w1$/);
  assert.match((await site.plan(['w1'])).obstacles.join(), /One host reboots at a time, and m2 reboots/);
  site.onReboot = () => undefined;
  site.onPrepare = () => (site.fleet.host('m2').runs = RELEASE);
  await site.run();
  assert.deepEqual(site.rebooted, ['m2', 'm3', 'm1', 'w1']);
});

const CALLED_OFF: Record<string, [prepare: (site: Site) => void, why: RegExp]> = {
  'tasks do not move': [(site) => (site.waitsFor = 'web runs only there'), /web runs only there/],
  'the user interrupts': [(site) => (site.onPrepare = () => site.stop.abort()), /interrupted/],
  'another manager fails': [
    (site) => (site.onPrepare = () => (site.fleet.host('m3').runs = undefined)),
    /Without m3, .* majority/,
  ],
  'the host refuses': [
    (site) =>
      (site.onReboot = () => {
        throw swarmError('INSTALLER_FAILED', { host: 'm2', why: 'Operation inhibited' });
      }),
    /inhibited/,
  ],
};
for (const [what, [prepare, why]] of Object.entries(CALLED_OFF))
  test(`a reboot is called off if ${what}`, async () => {
    const site = new Site('m1 m2 m3');
    prepare(site);
    const message = new RegExp(`${why.source}[^]*not rebooted, and takes tasks as before.\n.*reboot m2 m3 m1$`);
    await assert.rejects(site.run(), { code: 'REBOOT_STOPPED', message });
    assert.deepEqual([site.rebooted, site.marks.size], [[], 0]);
  });

test('the plan refuses a node that is down', async () => {
  const site = new Site('m1 w1 w2');
  site.fleet.host('w1').runs = undefined;
  const { obstacles, warnings } = await site.plan();
  assert.match(obstacles.join('\n'), /^w1: no route to host[^]*\n.*--skip NODE.$/);
  assert.match(warnings.join(), /With one manager/);
});
