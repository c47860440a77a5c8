/** Mocks of the providers' APIs on loopback. They refuse what those document that they refuse. */
import { once } from 'node:events';
import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import type { Clock, Millis } from '../../../../lib/clock.js';
import { serverCertificate } from '../../../monitoring/channels/testing/certificate.js';

export const TOKENS = { write: 'write-s3cret', read: 'read-s3cret' };
/** The only commit that the servers do not have. */
export const UNKNOWN_COMMIT = 'f'.repeat(40);
/** A server's clock is not the leader's. */
const CLOCK_OFFSET_MS = -7_200_000;

interface MockRequest {
  method: string;
  path: string;
  token: string | undefined;
  json: Record<string, string | undefined>;
}
export type MockAnswer = readonly [status: number, body: object | string, headers?: OutgoingHttpHeaders];

export abstract class MockGitServer {
  origin = '';
  ca = '';
  readonly requests: MockRequest[] = [];
  /** What its pages show, as "STATE: DESCRIPTION" by "COMMIT NAME". */
  readonly shown = new Map<string, string>();
  /** They answer the next requests with a token, in place of the API. */
  readonly faults: MockAnswer[] = [];
  /** How many requests with a token it takes in each period of its rate limit. */
  allowance = Infinity;
  protected abstract readonly period: Millis;
  readonly #clock: Clock;
  #usage = { resetAt: 0, count: 0 };

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  async listen(t: TestContext): Promise<this> {
    const { ca, ...tls } = await serverCertificate('localhost');
    const server = createServer(tls, (incoming, response) => {
      void this.#serve(incoming).then(([status, body, headers]) => {
        response.writeHead(status, { date: new Date(this.now).toUTCString(), ...headers });
        response.end(typeof body === 'string' ? body : JSON.stringify(body));
      });
    });
    t.after(() => server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    [this.origin, this.ca] = [`https://localhost:${(server.address() as AddressInfo).port}`, ca];
    return this;
  }

  protected abstract answer(request: MockRequest): MockAnswer;

  protected get now(): Millis {
    return this.#clock.now() + CLOCK_OFFSET_MS;
  }
  /** `remaining` is negative if this request exceeds the limit. `reset` is in seconds since 1970. */
  protected countRequest(): { remaining: number; reset: number } {
    if (this.now >= this.#usage.resetAt) this.#usage = { resetAt: this.now + this.period, count: 0 };
    const remaining = Math.min(this.allowance, 5_000) - ++this.#usage.count;
    return { remaining, reset: Math.ceil(this.#usage.resetAt / 1000) };
  }

  async #serve(incoming: IncomingMessage): Promise<MockAnswer> {
    const { method = '', url: path = '', headers } = incoming;
    const body = await text(incoming);
    if (!headers['user-agent']) return [403, 'a request needs a user agent'];
    const json = headers['content-type'] === 'application/json' ? (JSON.parse(body) as MockRequest['json']) : {};
    const request = { method, path, json, token: /^Bearer (.+)/.exec(headers.authorization ?? '')?.[1] };
    this.requests.push(request);
    return (request.token === undefined ? undefined : this.faults.shift()) ?? this.answer(request);
  }
}

/** GitHub Enterprise Server, with the repository acme/shop. */
export class MockGitHub extends MockGitServer {
  protected readonly period = 3_600_000;

  protected answer(request: MockRequest): MockAnswer {
    if (!request.path.startsWith('/api/v3/')) return [404, '<html>Not Found</html>'];
    const version = { 'x-github-enterprise-version': '3.17.0' };
    if (request.token === undefined) return [401, { message: 'Must authenticate to access this API.' }, version];
    if (!Object.values(TOKENS).includes(request.token)) return [401, { message: 'Bad credentials' }, version];
    const { remaining, reset } = this.countRequest();
    const headers = { ...version, 'x-ratelimit-remaining': Math.max(0, remaining), 'x-ratelimit-reset': reset };
    const [status, message] = remaining < 0 ? [403, 'API rate limit exceeded'] : this.#createStatus(request);
    return [status, { message }, headers];
  }

  #createStatus({ method, path, token, json }: MockRequest): [number, string] {
    const { state = '', description = '', context = 'default' } = json;
    const [, commit] = /^\/api\/v3\/repos\/acme\/shop\/statuses\/(\w+)$/.exec(path) ?? [];
    if (method !== 'POST' || commit === undefined) return [404, 'Not Found'];
    if (token !== TOKENS.write) return [403, 'Resource not accessible by personal access token'];
    if (commit === UNKNOWN_COMMIT) return [422, 'No commit found for SHA'];
    const isValid =
      ['error', 'failure', 'pending', 'success'].includes(state) &&
      description.length <= 140 &&
      !/[\u{10000}-\u{10FFFF}]/u.test(description + context);
    if (!isValid) return [422, 'Validation Failed'];
    this.shown.set(`${commit} ${context}`, `${state}: ${description}`);
    return [201, ''];
  }
}

/** The states from which a job that has not ended cannot go to each state. */
const REFUSED_TRANSITIONS: Readonly<Record<string, readonly string[]>> = {
  pending: ['pending', 'running'],
  running: ['running'],
  success: [],
  failed: [],
  canceled: [],
  skipped: ['running'],
};

/** GitLab in the folder /gitlab of its server, with the project acme/web/shop. */
export class MockGitLab extends MockGitServer {
  protected readonly period = 60_000;
  /** A status without `pipeline_id` joins this one. Only the first pipeline's statuses have keys without a prefix. */
  latestPipeline = 1;

  protected answer(request: MockRequest): MockAnswer {
    if (!request.path.startsWith('/gitlab/api/v4/')) return [404, '<html>Not Found</html>'];
    if (!Object.values(TOKENS).includes(request.token ?? '')) return [401, { message: '401 Unauthorized' }];
    const { remaining, reset } = this.countRequest();
    if (remaining >= 0) return request.method === 'GET' ? this.#listStatuses(request) : this.#createStatus(request);
    const retryAfter = reset - Math.floor(this.now / 1000);
    return [
      429,
      'Retry later',
      { 'ratelimit-remaining': 0, 'ratelimit-reset': reset, 'retry-after': String(retryAfter) },
    ];
  }

  #listStatuses({ path }: MockRequest): MockAnswer {
    const { pathname, searchParams } = new URL(path, this.origin);
    const [, commit] =
      /^\/gitlab\/api\/v4\/projects\/acme%2Fweb%2Fshop\/repository\/commits\/(\w+)\/statuses$/.exec(pathname) ?? [];
    if (commit === undefined || commit === UNKNOWN_COMMIT) return [404, { message: '404 Commit Not Found' }];
    const keys = [...this.shown.keys()].filter((key) => key.endsWith(`${commit} ${searchParams.get('name')}`));
    return [200, keys.map((key) => ({ pipeline_id: Number(/^#(\d+)/.exec(key)?.[1] ?? 1) }))];
  }

  #createStatus({ method, path, token, json }: MockRequest): MockAnswer {
    const { state = '', description = '', name = 'default', pipeline_id = this.latestPipeline } = json;
    const [, commit] = /^\/gitlab\/api\/v4\/projects\/acme%2Fweb%2Fshop\/statuses\/(\w+)$/.exec(path) ?? [];
    if (token !== TOKENS.write) return [403, { error: 'insufficient_scope' }];
    if (method !== 'POST' || commit === undefined) return [404, { message: '404 Project Not Found' }];
    if (commit === UNKNOWN_COMMIT) return [404, { message: '404 Commit Not Found' }];
    const refused = REFUSED_TRANSITIONS[state];
    if (!refused || description.length > 255 || name.length > 255) return [400, { error: 'a parameter is invalid' }];
    const key = `${Number(pipeline_id) === 1 ? '' : `#${pipeline_id} `}${commit} ${name}`;
    const before = this.shown.get(key)?.split(':')[0] ?? '';
    const event = { pending: 'enqueue', running: 'run' }[state] ?? 'skip';
    if (refused.includes(before)) return [400, { message: `Cannot transition status via :${event} from :${before}` }];
    this.shown.set(key, `${state}: ${description}`);
    return [201, { status: state }];
  }
}
