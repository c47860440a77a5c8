/** The visitors. They add unique numbers to each site through every node in turn, and read them back. */
import { sleep, type Millis } from '../lib/clock.js';
import type { Backend, SiteRequest } from './backend.js';
import type { CallRecord, Site } from './history.js';

/** Between two calls to a site. They do not wait for each other. */
const INTERVAL: Millis = 400;
const CHECK_TIMEOUT: Millis = 120_000;
/** Of three calls, two add a number. */
const READ_EVERY = 3;

export class Clients {
  readonly sites: Site[] = [];
  readonly calls: CallRecord[] = [];
  /** Nobody comes by themselves. */
  isPaused = false;
  readonly #backend: Backend;
  readonly #listNodes: () => readonly string[];
  readonly #pending = new Set<Promise<unknown>>();
  /** By site and host: the call with the latest start among those that have ended. */
  readonly #latest = new Map<string, CallRecord>();
  #visited: Site[] = [];
  #numbers = 0;
  #isStopped = false;

  constructor(backend: Backend, listNodes: () => readonly string[]) {
    this.#backend = backend;
    this.#listNodes = listNodes;
  }

  /** Visitors come to these sites from now on. */
  addSites(sites: readonly Site[]): void {
    const added = sites.filter(({ name }) => !this.sites.some((site) => site.name === name));
    this.sites.push(...added);
    this.#visited.push(...added);
  }
  /** They leave the sites of this stack for good. */
  leaveStack(stack: string): void {
    this.#visited = this.#visited.filter((site) => site.stack !== stack);
  }

  /** Resolves after `stop`, when all calls have ended. */
  async run(): Promise<void> {
    for (let turn = 0; !this.#isStopped; turn++) {
      const nodes = this.#listNodes();
      // The offset gives each node reads too, whatever their number is.
      const host = nodes[(turn + Math.floor(turn / (READ_EVERY * nodes.length))) % nodes.length];
      for (const site of host === undefined || this.isPaused ? [] : this.#visited) {
        const request = turn % READ_EVERY === 0 ? READ : ({ type: 'add', number: this.#numbers++ } as const);
        const call = this.#call(site, host ?? '', request).finally(() => this.#pending.delete(call));
        this.#pending.add(call);
      }
      await sleep(this.#backend.clock, INTERVAL);
    }
    await Promise.all(this.#pending);
  }
  stop(): void {
    this.#isStopped = true;
  }

  /** Adds one number to each site. Returns these numbers. */
  async addNumbers(): Promise<number[]> {
    const [host = ''] = this.#listNodes();
    const adds = this.#visited.map((site) => ({ site, number: this.#numbers++ }));
    await Promise.all(adds.map(({ site, number }) => this.#call(site, host, { type: 'add', number })));
    return adds.map(({ number }) => number);
  }
  async readNumbers(): Promise<void> {
    await Promise.all(this.#listPairs().map(({ site, host }) => this.#call(site, host, READ)));
  }

  /** Whether each site of the stack has answered its last call through each node, and that began after `since`. */
  isServing(stack: string, since: Millis): boolean {
    const nodes = this.#listNodes();
    const calls = this.#visited
      .filter((site) => site.stack === stack)
      .flatMap(({ name }) => nodes.map((host) => this.#latest.get(`${name} ${host}`)));
    return calls.length > 0 && calls.every((call) => call?.outcome === 'ok' && call.start >= since);
  }

  /** Like `isServing`, and no call since then has failed. */
  isSteady(stack: string, since: Millis): boolean {
    const names = this.sites.filter((site) => site.stack === stack).map(({ name }) => name);
    const hasFailed = this.calls.some(
      ({ site, start, outcome }) => start >= since && outcome !== 'ok' && names.includes(site),
    );
    return !hasFailed && this.isServing(stack, since);
  }

  /** Reads and checks each site through each node. */
  async audit(): Promise<void> {
    await this.readNumbers();
    await Promise.all(this.#listPairs().map(({ site, host }) => this.#check(site, host)));
  }

  #listPairs(): { site: Site; host: string }[] {
    return this.#visited.flatMap((site) => this.#listNodes().map((host) => ({ site, host })));
  }

  /** The check needs every member of a store, and an update that is still running stops them in turn. */
  async #check(site: Site, host: string): Promise<void> {
    const { clock } = this.#backend;
    const deadline = clock.now() + CHECK_TIMEOUT;
    let call = await this.#send(site, host, CHECK);
    while (call.outcome !== 'ok' && clock.now() < deadline) {
      await sleep(clock, 5 * INTERVAL);
      call = await this.#send(site, host, CHECK);
    }
    this.calls.push(call);
  }

  async #call(site: Site, host: string, request: SiteRequest): Promise<void> {
    const call = await this.#send(site, host, request);
    this.calls.push(call);
    const key = `${site.name} ${host}`;
    if (call.start >= (this.#latest.get(key)?.start ?? 0)) this.#latest.set(key, call);
  }

  async #send({ name: site, address }: Site, host: string, request: SiteRequest): Promise<CallRecord> {
    const { clock } = this.#backend;
    const start = clock.now();
    const response = await this.#backend.send(host, address, request);
    return { ...response, site, host, request, start, end: clock.now() };
  }
}

const READ: SiteRequest = { type: 'read' };
const CHECK: SiteRequest = { type: 'check' };
