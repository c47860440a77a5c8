/** The loop in virtual time, with a fake authority, DNS and proxies. */
import { nextTurn, SimClock, type Millis } from '../../../../lib/clock.js';
import { createLog } from '../../../../lib/log.js';
import { SeededRandom } from '../../../../lib/random.js';
import { CertificateLoop } from '../certificate-loop.js';
import { computeChallengeValue } from '../dns/dns-challenges.js';
import type { ChallengeProbeResult, ChallengeProbe } from '../probe.js';
import { FakeAuthority } from './fake-authority.js';
import { FakeZones } from './fake-zones.js';
import { Sites } from './sites.js';

export const DIRECTORY = 'https://ca.test/directory';
export const NODES = ['192.0.2.1', '192.0.2.2', '192.0.2.3'] as const;
export const SILENT: ChallengeProbeResult = { is: 'silent', how: 'does not answer the leader on port 80' };
export const WRONG: ChallengeProbeResult = { is: 'wrong', how: 'answers wrongly' };

/** Cryptography runs in real time, so virtual time must wait for it. */
class WatchedLoop extends CertificateLoop {
  readonly running = new Set<Promise<void>>();

  protected override async reconcile(host: string): Promise<void> {
    const run = super.reconcile(host);
    this.running.add(run);
    await run.finally(() => this.running.delete(run));
  }
}

export class World extends Sites {
  readonly clock: SimClock;
  /** A name that is not listed leads to all nodes. */
  readonly dns = new Map<string, readonly string[]>();
  /** What the leader gets from an address. Default: the right answer from nodes, and none from others. */
  readonly answers = new Map<string, ChallengeProbeResult>();
  /** The addresses at which the authority gets the right answer. It tries the first of a name. */
  readonly reachable = new Set<string>(NODES);
  readonly authority: FakeAuthority;
  readonly zones = new FakeZones();
  logged = '';
  lookups = 0;
  #loop: WatchedLoop | undefined;
  #change: Promise<void> = Promise.resolve();
  #fatal: Error | undefined;

  private constructor(clock: SimClock) {
    super(clock);
    this.clock = clock;
    this.authority = new FakeAuthority(clock, (host, type, token) => {
      if (type === 'http-01') return this.reachable.has(this.#addressesOf(host)[0] ?? '');
      const [issuer] = this.store.view.issuers.values();
      return this.zones
        .resolve(`_acme-challenge.${host.replace('*.', '')}`)
        .includes(computeChallengeValue(token, issuer?.thumbprint ?? ''));
    });
  }

  static async create(): Promise<World> {
    const world = new World(new SimClock());
    await world.form(NODES, { directory: DIRECTORY });
    await world.changeLeader();
    return world;
  }

  /** The old leader stops at once. The new one starts after `gap`, in which no timer runs. */
  changeLeader(gap: Millis = 0): Promise<void> {
    const stopped = this.#loop?.stop();
    this.#change = (async () => {
      await stopped;
      this.clock.adjust(gap);
      this.#loop = this.#newLoop();
      this.#loop.start();
    })();
    return this.#change;
  }

  async pass(ms: Millis = 0): Promise<void> {
    const { clock } = this;
    const end = clock.monotonic() + ms;
    do {
      await this.#settle();
      await clock.advance(Math.min(clock.next() ?? end, end) - clock.monotonic());
    } while (clock.monotonic() < end);
    await this.#settle();
  }

  async #settle(): Promise<void> {
    for (let index = -1; index !== this.store.view.index || this.#loop?.running.size;) {
      index = this.store.view.index;
      await Promise.allSettled([...(this.#loop?.running ?? [])]);
      await this.#change;
      await nextTurn();
    }
    if (this.#fatal) throw this.#fatal;
  }

  #addressesOf(host: string): readonly string[] {
    return this.dns.get(host) ?? NODES;
  }

  #newLoop(): WatchedLoop {
    const probe: ChallengeProbe = {
      resolve: (host) => {
        this.lookups++;
        return Promise.resolve([...this.#addressesOf(host)]);
      },
      requestChallenge: (address) => {
        const usual: ChallengeProbeResult = NODES.some((own) => own === address) ? { is: 'right' } : SILENT;
        return Promise.resolve(this.answers.get(address) ?? usual);
      },
    };
    return new WatchedLoop({
      store: this.store,
      clock: this.clock,
      random: new SeededRandom(1),
      log: createLog('trace', { write: (line) => (this.logged += line) }),
      onFatal: (error) => (this.#fatal = new Error('the loop has failed', { cause: error })),
      connect: ({ directory }) => Promise.resolve(this.authority.at(directory)),
      probe,
      connectDns: () => Promise.resolve(this.zones.provider),
      nameServers: () => Promise.resolve(this.zones),
    });
  }
}
