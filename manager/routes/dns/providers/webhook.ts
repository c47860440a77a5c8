/**
 * The DNS provider that calls a user's webhook, which can adapt any other provider. docs/reference/routes.md describes
 * the two requests.
 */
import type { Clock } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import { isInZone } from '../../../../model/dns/names.js';
import { DnsFailure, normalizeRecord, type DnsProvider, type DnsRecord, type ProviderZone } from '../provider.js';
import {
  requestJson,
  getJsonField,
  classifyStatus,
  toArrayOrUndefined,
  redactProviderText,
  createZoneTooLargeFailure,
} from '../request.js';

export function connect(zone: ProviderZone, clock: Clock): DnsProvider {
  const callWebhook = async (request: object, signal: AbortSignal): Promise<unknown> => {
    const url = new URL(zone.access.server);
    const { status, body, retryAfter } = await requestJson(
      clock,
      zone,
      { url, body: { zone: zone.name, ...request } },
      signal,
    );
    if (status >= 200 && status < 300) return body;
    const error = getJsonField(body, 'error');
    const detail = typeof error === 'string' ? `: ${redactProviderText(error, zone)}` : '';
    throw new DnsFailure(classifyStatus(status), `the webhook answers with status ${status}${detail}`, retryAfter);
  };
  return {
    async list(signal) {
      // A response without the list is an error, and not an empty zone: the leader would treat every DNS name in an
      // empty zone as free to use.
      const records = toArrayOrUndefined(getJsonField(await callWebhook({ action: 'list' }, signal), 'records'));
      if (!records)
        throw new DnsFailure('unavailable', 'the response of the webhook is not JSON with a list "records"');
      if (records.length > limits.dns_zone_records_max) throw createZoneTooLargeFailure();
      const listed = records.flatMap((record) => normalizeRecord(parseRecord(record)));
      // Require fully qualified names. With relative names such as "www", the leader would not recognize existing
      // records.
      if (listed.every(({ name }) => isInZone(name, zone.name))) return listed;
      throw new DnsFailure('unavailable', `the webhook must list whole names, which end with ${zone.name}`);
    },
    async change({ remove, add }, signal) {
      await callWebhook(
        { action: 'change', remove: remove.map(toWebhookRecord), add: add.map(toWebhookRecord) },
        signal,
      );
    },
  };
}

const toWebhookRecord = ({ name, type, value, ttl }: DnsRecord) => ({ name, type, value, ttl });

function parseRecord(record: unknown): DnsRecord {
  const [name, type, value, ttl] = ['name', 'type', 'value', 'ttl'].map((field) => getJsonField(record, field));
  if (typeof name === 'string' && typeof type === 'string' && typeof value === 'string' && typeof ttl === 'number')
    return { name, type, value, ttl, proxied: false };
  throw new DnsFailure('unavailable', 'a record from the webhook lacks "name", "type", "value" or the number "ttl"');
}
