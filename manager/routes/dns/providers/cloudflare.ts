/**
 * Reads and changes the records of a DNS zone through Cloudflare's API, version 4, with a token that may edit the
 * zone's DNS.
 */
import type { Clock } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import { toDnsRecordKey } from '../../../../model/dns/records.js';
import { DnsFailure, normalizeRecord, splitTxtValue } from '../provider.js';
import type { DnsProvider, DnsRecord, RecordChange, ProviderZone } from '../provider.js';
import {
  requestJson,
  getJsonField,
  classifyStatus,
  toArrayOrUndefined,
  redactProviderText,
  createZoneTooLargeFailure,
  type JsonReply,
} from '../request.js';

const API = 'https://api.cloudflare.com/client/v4';
const PER_PAGE = 1_000;
/** Up to this many DNS names are looked up one by one. For more, the whole zone is read. */
const LOOKUP_NAMES_MAX = 2;
const NO_ZONE_MESSAGE =
  'Cloudflare shows this token no zone of this name. Name a whole domain of the account: a subdomain can be a zone only on the Enterprise plan';
/** The TTL of every proxied record. */
const AUTOMATIC_TTL = 1;
/** A token of the wrong form is answered with status 400 and this code. */
const INVALID_HEADERS = 6003;

type CloudflareRecord = DnsRecord & { id: string };

const createUnreadableFailure = (): DnsFailure =>
  new DnsFailure('unavailable', 'the answer is not that of the API of Cloudflare');

export const connect = (zone: ProviderZone, clock: Clock): DnsProvider => new CloudflareProvider(zone, clock);

class CloudflareProvider implements DnsProvider {
  readonly #zone: ProviderZone;
  readonly #clock: Clock;
  #zoneId: string | undefined;

  constructor(zone: ProviderZone, clock: Clock) {
    this.#zone = zone;
    this.#clock = clock;
  }

  async list(signal: AbortSignal): Promise<DnsRecord[]> {
    return (await this.#read({}, signal)).map(({ id: _, ...record }) => record);
  }

  /**
   * Reads the records first, since Cloudflare removes records by id, and rejects a second record with the same value.
   */
  async change({ remove, add }: RecordChange, signal: AbortSignal): Promise<void> {
    const names = [...new Set([...remove, ...add].map(({ name }) => name))];
    const filters = names.length > LOOKUP_NAMES_MAX ? [{}] : names.map((name) => ({ 'name.exact': name }));
    const stored: CloudflareRecord[] = [];
    for (const filter of filters) stored.push(...(await this.#read(filter, signal)));
    const byKey = new Map(stored.map((record) => [toDnsRecordKey(record), record]));
    const [removed, added] = [new Set(remove.map(toDnsRecordKey)), new Set(add.map(toDnsRecordKey))];
    const batch = {
      deletes: [...removed].flatMap((key) => (added.has(key) ? [] : (byKey.get(key) ?? []))).map(({ id }) => ({ id })),
      // A batch does not reach the name servers atomically. A record that is removed and added again might be missing
      // there for a moment, so it is patched instead.
      patches: add.flatMap((record) => {
        const old = byKey.get(toDnsRecordKey(record));
        return old && removed.has(toDnsRecordKey(record)) ? [{ id: old.id, ...toApiRecord(record) }] : [];
      }),
      posts: add.filter((record) => !byKey.has(toDnsRecordKey(record))).map(toApiRecord),
    };
    if (Object.values(batch).every(({ length }) => length === 0)) return;
    await this.#request(`${await this.#getRecordsPath(signal)}/batch`, signal, batch);
  }

  async #read(filter: Record<string, string>, signal: AbortSignal): Promise<CloudflareRecord[]> {
    const path = await this.#getRecordsPath(signal);
    const records: CloudflareRecord[] = [];
    for (let page = 1, count = 0; ; page++) {
      const query = new URLSearchParams({ ...filter, page: String(page), per_page: String(PER_PAGE) });
      const body = await this.#request(`${path}?${query.toString()}`, signal);
      const [result, pages] = [
        toArrayOrUndefined(getJsonField(body, 'result')),
        getJsonField(getJsonField(body, 'result_info'), 'total_pages'),
      ];
      if (!result) throw createUnreadableFailure();
      if ((count += result.length) > limits.dns_zone_records_max) throw createZoneTooLargeFailure();
      records.push(...result.flatMap(parseRecord));
      if (result.length === 0 || (typeof pages === 'number' && page >= pages)) return records;
    }
  }

  async #getRecordsPath(signal: AbortSignal): Promise<string> {
    if (this.#zoneId === undefined) {
      const zones = toArrayOrUndefined(
        getJsonField(await this.#request(`/zones?name=${this.#zone.name}`, signal), 'result'),
      );
      if (!zones) throw createUnreadableFailure();
      // A domain that moves between accounts has a zone in each.
      const id = getJsonField(zones.find((zone) => getJsonField(zone, 'status') === 'active') ?? zones[0], 'id');
      if (typeof id !== 'string') throw new DnsFailure('denied', NO_ZONE_MESSAGE);
      this.#zoneId = id;
    }
    return `/zones/${encodeURIComponent(this.#zoneId)}/dns_records`;
  }

  async #request(path: string, signal: AbortSignal, body?: object): Promise<unknown> {
    const url = new URL((this.#zone.access.server || API).replace(/\/$/, '') + path);
    const reply = await requestJson(this.#clock, this.#zone, { url, ...(body && { body }) }, signal);
    if (reply.status === 200 && getJsonField(reply.body, 'success') === true) return reply.body;
    throw toDnsFailure(reply, this.#zone);
  }
}

function toDnsFailure({ status, body, retryAfter }: JsonReply, zone: ProviderZone): DnsFailure {
  if (status === 429)
    return new DnsFailure(
      'unavailable',
      'Cloudflare has had too many requests',
      retryAfter || limits.dns_retry_after_ms_max,
    );
  const [error] = toArrayOrUndefined(getJsonField(body, 'errors')) ?? [];
  const [cause = error] = toArrayOrUndefined(getJsonField(error, 'error_chain')) ?? [];
  const [code, message] = [getJsonField(cause, 'code'), getJsonField(cause, 'message')];
  if (typeof message !== 'string' || typeof code !== 'number')
    return status === 200
      ? createUnreadableFailure()
      : new DnsFailure('unavailable', `Cloudflare answers with status ${status}`, retryAfter);
  const kind = getJsonField(error, 'code') === INVALID_HEADERS ? 'denied' : classifyStatus(status);
  const what = kind === 'denied' ? 'does not accept the token' : 'answers';
  return new DnsFailure(kind, `Cloudflare ${what}: ${redactProviderText(message, zone)} (code ${code})`, retryAfter);
}

function parseRecord(record: unknown): CloudflareRecord[] {
  const [id, name, type, content, ttl] = ['id', 'name', 'type', 'content', 'ttl'].map((key) =>
    getJsonField(record, key),
  );
  if (typeof id !== 'string' || typeof name !== 'string' || typeof type !== 'string') throw createUnreadableFailure();
  const text = typeof content === 'string' ? content : '';
  const value = type === 'TXT' ? unquoteTxt(text) : text;
  const proxied = getJsonField(record, 'proxied') === true;
  return normalizeRecord({ name, type, value, ttl: Number(ttl) || AUTOMATIC_TTL, proxied }).map((one) => ({
    ...one,
    id,
  }));
}

/** Older records have no quotes. */
const unquoteTxt = (content: string): string =>
  content.startsWith('"')
    ? [...content.matchAll(/"((?:[^"\\]|\\.)*)"/g)].map(([, text = '']) => text.replace(/\\(.)/g, '$1')).join('')
    : content;

function toApiRecord({ name, type, value, ttl, proxied }: DnsRecord): object {
  if (type !== 'TXT') return { name, type, content: value, ttl: proxied ? AUTOMATIC_TTL : ttl, proxied };
  const strings = splitTxtValue(value).map((text) => `"${text.replace(/["\\]/g, '\\$&')}"`);
  return { name, type, content: strings.join(' '), ttl };
}
