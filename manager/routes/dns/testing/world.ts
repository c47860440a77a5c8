import type { TestContext } from 'node:test';
import { must } from '../../../../lib/assert.js';
import { SimClock, type Millis } from '../../../../lib/clock.js';
import { silentLog } from '../../../../lib/log.js';
import { SeededRandom } from '../../../../lib/random.js';
import { runToCompletion } from '../../../../lib/slices.js';
import { FEATURE_LEVEL } from '../../../../lib/version.js';
import { NO_SAMPLES } from '../../../../model/health/problem.js';
import { runHealthRules } from '../../../../model/health/rules.js';
import { computeAlertTimes } from '../../../../model/health/times.js';
import { parseRoutes } from '../../../../model/route/syntax.js';
import { makeDnsZone } from '../../../../proto/dns-objects.js';
import type { DnsZoneSpecInput } from '../../../../proto/gen/swarm/v1/DnsZoneSpec.js';
import type { NodeInput } from '../../../../proto/gen/swarm/v1/Node.js';
import { makeCluster, makeNetwork, makeNode, makeService } from '../../../../proto/objects.js';
import type { DnsZone } from '../../../../proto/types.js';
import type { StoreChange } from '../../../store/types.js';
import { callAs } from '../../../testing/roles.js';
import { localStore } from '../../../testing/store.js';
import { computeDesiredNameStates } from '../desired-states.js';
import type { DnsProvider } from '../provider.js';
import { DnsRecordLoop } from '../record-loop.js';
import { DnsZoneApi } from '../requests.js';
import { runDnsSyncRound } from '../round.js';
import { FakeProvider } from './fake-provider.js';

type Condition = 'serving' | 'failed' | 'down' | 'leaving';

/** The zone example.com and the nodes 192.0.2.1 to 192.0.2.3, with a leader, in virtual time. */
export class DnsWorld {
  readonly clock = new SimClock();
  readonly store = localStore(this.clock);
  readonly provider = new FakeProvider();
  readonly #options = { store: this.store, clock: this.clock, random: new SeededRandom(1) };
  readonly #connect = () => Promise.resolve(this.provider);
  readonly api = new DnsZoneApi(this.#options, this.#connect);
  #loop: DnsRecordLoop | undefined;

  static async start(t: TestContext, spec: DnsZoneSpecInput = {}): Promise<DnsWorld> {
    const world = new DnsWorld();
    await world.#write({
      action: 'create',
      kind: 'cluster',
      object: makeCluster({ id: 'c', feature_level: FEATURE_LEVEL }),
    });
    const object = makeNetwork({ id: 'mesh', spec: { name: 'ingress', ingress: true } });
    await world.#write({ action: 'create', kind: 'network', object });
    for (const number of [1, 2, 3]) await world.setNode(number, 'serving');
    await world.addZone(spec);
    await world.newLeader();
    t.after(() => world.#loop?.stop());
    return world;
  }

  async addZone(spec: DnsZoneSpecInput): Promise<void> {
    const given = { name: 'example.com', access: { secret: 'token' }, ...spec };
    await this.api.add({ spec: makeDnsZone({ spec: given }).spec }, callAs('admin'));
  }
  async update(change: Partial<DnsZone['spec']>): Promise<void> {
    const { id, version, spec } = this.api.get('example.com');
    await this.api.update({ ref: id, version: version.index, spec: { ...spec, ...change } }, callAs('admin'));
    await this.pass();
  }
  async newLeader(): Promise<void> {
    await this.#loop?.stop();
    const onFatal = (error: unknown): never => {
      throw error;
    };
    const confirmLead = () => Promise.resolve();
    this.#loop = new DnsRecordLoop({ ...this.#options, log: silentLog, onFatal, connect: this.#connect, confirmLead });
    this.#loop.start();
  }
  /** The default is enough for a round. */
  pass(ms: Millis = 1_000): Promise<void> {
    return this.clock.advance(ms);
  }

  setNode(number: number, condition: Condition, more: NodeInput = {}): Promise<void> {
    const old = this.store.view.nodes.get(`n${number}`);
    const object = makeNode({
      id: `n${number}`,
      ...(old && { version: old.version, spec: old.spec }),
      description: { feature_level: FEATURE_LEVEL, proxy: { state: condition === 'failed' ? 'failed' : 'serving' } },
      status: { state: condition === 'down' ? 'down' : 'ready', addr: `192.0.2.${number}` },
      ...(condition === 'leaving' && { reboot: { state: 'preparing' } }),
      ...more,
    });
    return this.#write({ action: old ? 'update' : 'create', kind: 'node', object });
  }
  /** Gives a service these hosts, with spaces between them. */
  async route(name: string, hosts: string, role: 'admin' | 'deploy' = 'admin'): Promise<void> {
    const old = this.store.view.services.get(name);
    const routes = parseRoutes(hosts.replace(/\S+/g, '$&:80,tls=none'));
    const confinement = role === 'deploy' ? {} : null;
    const object = makeService({ id: name, ...(old && { version: old.version }), spec: { name, routes }, confinement });
    await this.#write({ action: old ? 'update' : 'create', kind: 'service', object });
    await this.pass();
  }
  #write(change: StoreChange): Promise<void> {
    return this.store.update(() => [change]);
  }

  get zone(): DnsZone {
    return must(this.store.view.dnsZones.byName('example.com'), 'the zone');
  }
  stateOf(name: string): string | undefined {
    return this.zone.status.names.find((one) => one.name === name)?.state;
  }
  /** Returns the last numbers of a name's addresses: "1 2 3". */
  at(name: string): string {
    return this.provider.at(name).join(' ').replaceAll('192.0.2.', '');
  }
  /** Returns the rules that find something wrong with a zone. */
  problems(): string[] {
    const { view } = this.store;
    const facts = { view, now: this.clock.now(), times: computeAlertTimes(view.cluster()), samples: NO_SAMPLES };
    return runToCompletion(runHealthRules(facts)).problems.flatMap(({ rule, subject }) =>
      subject.kind === 'dns_zone' ? rule.code : [],
    );
  }
  /** Makes the leader's round at another provider, which takes real time. */
  async roundAt(provider: DnsProvider, change: Partial<DnsZone> = {}): Promise<void> {
    const zone = { ...this.zone, ...change };
    const given = { zone, owner: 'c', desiredStates: computeDesiredNameStates(this.store.view, zone) };
    await runDnsSyncRound(provider, given, { clock: this.clock, signal: new AbortController().signal });
  }
}
