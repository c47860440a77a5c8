/** A model of the app's program, as e2e/history/README.md describes it. Its work takes no time, except for a commit. */
import type { SiteRequest, SiteResponse } from '../../../history/backend.js';
import { must } from '../../../lib/assert.js';
import { sleep, type Millis } from '../../../lib/clock.js';
import type { Freezer } from '../host/freezer.js';
import { dataOf } from '../postgres/programs.js';
import type { Servers } from '../postgres/servers.js';
import type { Surroundings } from '../surroundings.js';
import type { RunningContainer } from './containers.js';
import { serveStatelessSite } from './files.js';
import type { Routing } from './routing.js';

const ROW_BYTES = 4_008;
const COMMIT_TIMEOUT: Millis = 75_000;
const POLL: Millis = 100;

const fail = (error: string): SiteResponse => ({ outcome: 'failed', status: 500, error });

/** The model's files cannot be damaged, so a check finds only rows that lack their uploads. */
function answer(request: SiteRequest, numbers: bigint, server?: RunningContainer): SiteResponse {
  const damage = request.type === 'check' ? server?.store?.check() : undefined;
  const results = { add: {}, read: { numbers }, check: { damage: damage ?? '' } };
  return { outcome: 'ok', status: 200, ...(server && { server: server.run.id }), ...results[request.type] };
}

/** Returns the numbers that the program has after the request. */
function applyRequest(program: RunningContainer, request: SiteRequest): bigint {
  const store = must(program.store, 'the data of a site');
  if (request.type === 'add') store.add(request.number);
  return store.read();
}

export class App {
  readonly #routing: Routing;
  readonly #servers: Servers;
  readonly #freezer: Freezer;
  readonly #around: Surroundings;

  constructor(routing: Routing, { servers, freezer }: { servers: Servers; freezer: Freezer }, around: Surroundings) {
    this.#routing = routing;
    this.#servers = servers;
    this.#freezer = freezer;
    this.#around = around;
  }

  handle(app: RunningContainer, request: SiteRequest): SiteResponse | Promise<SiteResponse> {
    if (this.#isFrozen(app)) return this.#handleAfterThaw(app, request);
    const { DEFECT, API_HOST, DATABASE_HOST, STORE_HOSTS, SCRATCH_FILES } = app.run.env;
    if (DEFECT === 'errors') return fail('this release answers with errors');
    if (API_HOST && !this.#routing.resolve(app, API_HOST)) return fail(`cannot connect to ${API_HOST}`);
    if (SCRATCH_FILES) return this.#serveStateless(app, request);
    if (DATABASE_HOST) return this.#queryDatabase(app, DATABASE_HOST, request);
    if (STORE_HOSTS) return this.#queryStore(app, STORE_HOSTS.split(','), request);
    return answer(request, applyRequest(app, request), app);
  }

  /** Whether the app or a server that it needs is frozen. */
  #isFrozen(app: RunningContainer): boolean {
    const { DATABASE_HOST, STORE_HOSTS } = app.run.env;
    const names = (DATABASE_HOST ?? STORE_HOSTS)?.split(',') ?? [];
    const needed = this.#freezer.isActive ? names.flatMap((name) => this.#routing.resolve(app, name) ?? []) : [];
    return [app, ...needed].some(({ container }) => this.#freezer.isFrozen(container));
  }

  async #handleAfterThaw(app: RunningContainer, request: SiteRequest): Promise<SiteResponse> {
    await sleep(this.#around.clock, POLL);
    return app.run.end === undefined ? this.handle(app, request) : fail('the connection has ended');
  }

  async #serveStateless(app: RunningContainer, request: SiteRequest): Promise<SiteResponse> {
    const [versions, { DATABASE_HOST }] = [serveStatelessSite(app, this.#around.clock), app.run.env];
    if (!DATABASE_HOST) return { outcome: 'ok', status: 200, ...versions };
    const response = await this.#queryDatabase(app, DATABASE_HOST, request);
    return response.outcome === 'ok' ? { ...response, ...versions } : response;
  }

  #queryStore(app: RunningContainer, names: readonly string[], request: SiteRequest): SiteResponse {
    const members = names.flatMap((name) => this.#routing.resolve(app, name) ?? []);
    const numbers = members.reduce((all, member) => all | applyRequest(member, request), 0n);
    return members.length > names.length / 2 ? answer(request, numbers) : fail(`only ${members.length} members answer`);
  }

  async #queryDatabase(app: RunningContainer, name: string, request: SiteRequest): Promise<SiteResponse> {
    const server = this.#routing.resolve(app, name);
    const primary = this.#servers.running('primary').find(({ container }) => container === server?.container);
    if (!server || !primary || !this.#servers.hasFreeConnection(primary)) return fail(`cannot connect to ${name}`);
    if (request.type !== 'add') return answer(request, primary.copy.writes, server);
    if (dataOf(primary).isStandby) return fail('the database is read-only');
    const commit = { isConfirmed: false };
    this.#servers.commit(primary, 1n << BigInt(request.number), ROW_BYTES, () => (commit.isConfirmed = true));
    for (let waited = 0; !commit.isConfirmed; waited += POLL) {
      if (server.run.end !== undefined || app.run.end !== undefined) return fail('the connection has ended');
      if (waited >= COMMIT_TIMEOUT) return { outcome: 'unknown', status: 0, error: 'no answer' };
      await sleep(this.#around.clock, POLL);
      this.#servers.step();
    }
    return answer(request, 0n, server);
  }
}
