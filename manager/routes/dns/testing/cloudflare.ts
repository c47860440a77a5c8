/**
 * A stand-in for the calls of Cloudflare's API that the client makes. Its forms, limits and order of a batch follow the
 * API's documentation. That lists no codes of errors: these are the ones that users have reported.
 */
import type { TestContext } from 'node:test';
import { serveJson, type Answer, type Asked } from './json-server.js';

export interface Entry {
  id: string;
  name: string;
  type: string;
  content: string;
  ttl: number;
  proxied?: boolean;
}
type Batch = { deletes?: Pick<Entry, 'id'>[]; patches?: Entry[]; posts?: Omit<Entry, 'id'>[] };

const RECORDS = '/client/v4/zones/zone1/dns_records';
const BATCH_MAX = 200;

const ok = (result: unknown, more = {}): Answer => [200, { success: true, errors: [], messages: [], result, ...more }];
const no = (status: number, code: number, message: string, more = {}): Answer => [
  status,
  { success: false, errors: [{ code, message, ...more }], messages: [], result: null },
];

export class CloudflareStandIn {
  entries: Entry[] = [];
  readonly batches: Batch[] = [];
  readonly token = 'token-of-cloudflare-0123456789';
  mayEdit = true;
  /** It may give less than was asked for. */
  perPageMax = 100;
  /** How many requests the rate limit still allows. */
  allowance = 1_200;
  /** The next request gets this. */
  accident: Answer | undefined;
  #ids = 0;

  static async start(t: TestContext) {
    const api = new CloudflareStandIn();
    const origin = await serveJson(t, (asked) => api.#answer(asked));
    return { api, access: { provider: 'cloudflare', server: `${origin}/client/v4`, secret: api.token } as const };
  }

  put(name: string, type: string, content: string, more: Partial<Entry> = {}): void {
    this.entries.push({ id: `id${++this.#ids}`, name, type, content, ttl: 60, ...more });
  }

  #answer({ method, url: { pathname, searchParams: query }, headers, body }: Asked): Answer {
    const { accident } = this;
    this.accident = undefined;
    if (accident) return accident;
    if (this.allowance-- <= 0) return [429, no(429, 971, 'Please wait')[1], { 'retry-after': '42' }];
    if (!/^Bearer [\w-]{20,}$/.test(headers.authorization ?? '')) {
      const error_chain = [{ code: 6111, message: 'Invalid format for Authorization header' }];
      return no(400, 6003, 'Invalid request headers', { error_chain });
    }
    if (headers.authorization !== `Bearer ${this.token}`) return no(403, 9109, 'Invalid access token');
    if (method === 'GET' && pathname === '/client/v4/zones') {
      const zones = ['moved', 'active'].map((status, n) => ({ id: `zone${n}`, name: 'example.com', status }));
      return this.#page(
        zones.filter(({ name }) => name === query.get('name')),
        query,
      );
    }
    if (method === 'GET' && pathname === RECORDS) {
      const named = this.entries.filter(({ name }) => name === (query.get('name.exact') ?? name));
      return this.#page(named, query);
    }
    if (method !== 'POST' || pathname !== `${RECORDS}/batch`) return no(404, 7003, 'Could not route');
    return this.mayEdit ? this.#batch(body as Batch) : no(403, 10000, 'Authentication error');
  }

  #page(all: readonly object[], query: URLSearchParams): Answer {
    const [page, per_page] = [
      Number(query.get('page') ?? 1),
      Math.min(Number(query.get('per_page') ?? 20), this.perPageMax),
    ];
    const result = all.slice((page - 1) * per_page, page * per_page);
    const totals = { total_count: all.length, total_pages: Math.ceil(all.length / per_page) };
    return ok(result, { result_info: { page, per_page, count: result.length, ...totals } });
  }

  /** One transaction: deletes, then patches, then posts. */
  #batch(batch: Batch): Answer {
    const { deletes = [], patches = [], posts = [] } = batch;
    if (deletes.length + patches.length + posts.length > BATCH_MAX) return no(400, 1004, 'Too many changes');
    if (![...deletes, ...patches].every(({ id }) => this.entries.some((entry) => entry.id === id)))
      return no(404, 81044, 'Record does not exist.');
    const next = this.entries.filter((entry) => ![...deletes, ...patches].some(({ id }) => id === entry.id));
    for (const entry of [...patches, ...posts.map((post) => ({ ...post, id: `id${++this.#ids}` }))]) {
      const refusal = refusalOf(entry, next);
      if (refusal) return refusal;
      next.push({ ...entry, ttl: entry.proxied ? 1 : entry.ttl });
    }
    this.entries = next;
    this.batches.push(batch);
    return ok({});
  }
}

function refusalOf({ name, type, content, ttl, proxied }: Entry, others: readonly Entry[]): Answer | undefined {
  const invalid = (code: number, message: string) =>
    no(400, 1004, 'DNS Validation Error', { error_chain: [{ code, message }] });
  const beside = others.filter((other) => other.name === name);
  if (ttl !== 1 && (ttl < 60 || ttl > 86_400)) return invalid(9021, 'Invalid TTL');
  if (proxied && type === 'TXT') return invalid(9004, 'This record type cannot be proxied');
  if (type === 'TXT' && !/^("([^"\\]|\\.){0,255}" ?)+$/.test(content)) return invalid(9000, 'Invalid TXT content');
  if (beside.some((other) => other.type === type && other.content === content))
    return no(400, 81058, 'An identical record already exists.');
  if (type !== 'TXT' && beside.some((other) => other.type === 'CNAME'))
    return no(400, 81054, 'A CNAME record with that host already exists.');
  return undefined;
}
