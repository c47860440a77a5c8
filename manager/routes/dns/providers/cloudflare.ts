/** Cloudflare's API, version 4, with a token that may edit the zone's DNS. */
import type { Clock } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import { recordKey } from '../../../../model/dns/records.js';
import { DnsFailure, normalRecord, stringsOf } from '../provider.js';
import type { DnsProvider, DnsRecord, RecordChange, Zone } from '../provider.js';
import { askJson, fieldOf, kindOfStatus, listOf, quoted, tooLarge, type JsonReply } from '../request.js';

const API = 'https://api.cloudflare.com/client/v4';
const PER_PAGE = 1_000;
/** Up to this many names are looked up one by one. For more, the whole zone is read. */
const FEW_NAMES = 2;
const NO_ZONE =
  'Cloudflare shows this token no zone of this name. Name a whole domain of the account: a subdomain can be a zone only on the Enterprise plan';
/** The TTL of every proxied record. */
const AUTOMATIC = 1;
/** A token of the wrong form is answered with status 400 and this code. */
const INVALID_HEADERS = 6003;

type Stored = DnsRecord & { id: string };

const unreadable = (): DnsFailure => new DnsFailure('unavailable', 'the answer is not that of the API of Cloudflare');

export const connect = (zone: Zone, clock: Clock): DnsProvider => new Cloudflare(zone, clock);

class Cloudflare implements DnsProvider {
  readonly #zone: Zone;
  readonly #clock: Clock;
  #zoneId: string | undefined;

  constructor(zone: Zone, clock: Clock) {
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
    const filters = names.length > FEW_NAMES ? [{}] : names.map((name) => ({ 'name.exact': name }));
    const stored: Stored[] = [];
    for (const filter of filters) stored.push(...(await this.#read(filter, signal)));
    const byKey = new Map(stored.map((record) => [recordKey(record), record]));
    const [gone, added] = [new Set(remove.map(recordKey)), new Set(add.map(recordKey))];
    const batch = {
      deletes: [...gone].flatMap((key) => (added.has(key) ? [] : (byKey.get(key) ?? []))).map(({ id }) => ({ id })),
      // A batch does not reach the name servers atomically. A record that is removed and added again might be missing
      // there for a moment, so it is patched instead.
      patches: add.flatMap((record) => {
        const old = byKey.get(recordKey(record));
        return old && gone.has(recordKey(record)) ? [{ id: old.id, ...written(record) }] : [];
      }),
      posts: add.filter((record) => !byKey.has(recordKey(record))).map(written),
    };
    if (Object.values(batch).every(({ length }) => length === 0)) return;
    await this.#ask(`${await this.#recordsPath(signal)}/batch`, signal, batch);
  }

  async #read(filter: Record<string, string>, signal: AbortSignal): Promise<Stored[]> {
    const path = await this.#recordsPath(signal);
    const records: Stored[] = [];
    for (let page = 1, count = 0; ; page++) {
      const query = new URLSearchParams({ ...filter, page: String(page), per_page: String(PER_PAGE) });
      const body = await this.#ask(`${path}?${query.toString()}`, signal);
      const [result, pages] = [listOf(fieldOf(body, 'result')), fieldOf(fieldOf(body, 'result_info'), 'total_pages')];
      if (!result) throw unreadable();
      if ((count += result.length) > limits.dns_zone_records_max) throw tooLarge();
      records.push(...result.flatMap(storedOf));
      if (result.length === 0 || (typeof pages === 'number' && page >= pages)) return records;
    }
  }

  async #recordsPath(signal: AbortSignal): Promise<string> {
    if (this.#zoneId === undefined) {
      const zones = listOf(fieldOf(await this.#ask(`/zones?name=${this.#zone.name}`, signal), 'result'));
      if (!zones) throw unreadable();
      // A domain that moves between accounts has a zone in each.
      const id = fieldOf(zones.find((zone) => fieldOf(zone, 'status') === 'active') ?? zones[0], 'id');
      if (typeof id !== 'string') throw new DnsFailure('denied', NO_ZONE);
      this.#zoneId = id;
    }
    return `/zones/${encodeURIComponent(this.#zoneId)}/dns_records`;
  }

  async #ask(path: string, signal: AbortSignal, body?: object): Promise<unknown> {
    const url = new URL((this.#zone.access.server || API).replace(/\/$/, '') + path);
    const reply = await askJson(this.#clock, this.#zone, { url, ...(body && { body }) }, signal);
    if (reply.status === 200 && fieldOf(reply.body, 'success') === true) return reply.body;
    throw failureOf(reply, this.#zone);
  }
}

function failureOf({ status, body, pause }: JsonReply, zone: Zone): DnsFailure {
  if (status === 429)
    return new DnsFailure(
      'unavailable',
      'Cloudflare has had too many requests',
      pause || limits.dns_retry_after_ms_max,
    );
  const [error] = listOf(fieldOf(body, 'errors')) ?? [];
  const [cause = error] = listOf(fieldOf(error, 'error_chain')) ?? [];
  const [code, message] = [fieldOf(cause, 'code'), fieldOf(cause, 'message')];
  if (typeof message !== 'string' || typeof code !== 'number')
    return status === 200
      ? unreadable()
      : new DnsFailure('unavailable', `Cloudflare answers with status ${status}`, pause);
  const kind = fieldOf(error, 'code') === INVALID_HEADERS ? 'denied' : kindOfStatus(status);
  const what = kind === 'denied' ? 'does not accept the token' : 'answers';
  return new DnsFailure(kind, `Cloudflare ${what}: ${quoted(message, zone)} (code ${code})`, pause);
}

function storedOf(record: unknown): Stored[] {
  const [id, name, type, content, ttl] = ['id', 'name', 'type', 'content', 'ttl'].map((key) => fieldOf(record, key));
  if (typeof id !== 'string' || typeof name !== 'string' || typeof type !== 'string') throw unreadable();
  const text = typeof content === 'string' ? content : '';
  const value = type === 'TXT' ? unquoted(text) : text;
  const proxied = fieldOf(record, 'proxied') === true;
  return normalRecord({ name, type, value, ttl: Number(ttl) || AUTOMATIC, proxied }).map((one) => ({ ...one, id }));
}

/** Older records have no quotes. */
const unquoted = (content: string): string =>
  content.startsWith('"')
    ? [...content.matchAll(/"((?:[^"\\]|\\.)*)"/g)].map(([, text = '']) => text.replace(/\\(.)/g, '$1')).join('')
    : content;

function written({ name, type, value, ttl, proxied }: DnsRecord): object {
  if (type !== 'TXT') return { name, type, content: value, ttl: proxied ? AUTOMATIC : ttl, proxied };
  const strings = stringsOf(value).map((text) => `"${text.replace(/["\\]/g, '\\$&')}"`);
  return { name, type, content: strings.join(' '), ttl };
}
