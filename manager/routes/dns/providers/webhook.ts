/**
 * The DNS provider that calls a user's webhook, which can adapt any other provider. docs/guides/dns.md describes the
 * two requests.
 */
import type { Clock } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import { isInZone } from '../../../../model/dns/names.js';
import { DnsFailure, normalRecord, type DnsProvider, type DnsRecord, type Zone } from '../provider.js';
import { askJson, fieldOf, kindOfStatus, listOf, quoted, tooLarge } from '../request.js';

export function connect(zone: Zone, clock: Clock): DnsProvider {
  const ask = async (request: object, signal: AbortSignal): Promise<unknown> => {
    const url = new URL(zone.access.server);
    const { status, body, pause } = await askJson(clock, zone, { url, body: { zone: zone.name, ...request } }, signal);
    if (status >= 200 && status < 300) return body;
    const error = fieldOf(body, 'error');
    const words = typeof error === 'string' ? `: ${quoted(error, zone)}` : '';
    throw new DnsFailure(kindOfStatus(status), `the webhook answers with status ${status}${words}`, pause);
  };
  return {
    async list(signal) {
      // An empty zone must be an explicit empty list, since the leader treats every name in it as free.
      const records = listOf(fieldOf(await ask({ action: 'list' }, signal), 'records'));
      if (!records)
        throw new DnsFailure('unavailable', 'the response of the webhook is not JSON with a list "records"');
      if (records.length > limits.dns_zone_records_max) throw tooLarge();
      const listed = records.flatMap((record) => normalRecord(recordOf(record)));
      // With relative names such as "www", every name would look free.
      if (listed.every(({ name }) => isInZone(name, zone.name))) return listed;
      throw new DnsFailure('unavailable', `the webhook must list whole names, which end with ${zone.name}`);
    },
    async change({ remove, add }, signal) {
      await ask({ action: 'change', remove: remove.map(written), add: add.map(written) }, signal);
    },
  };
}

const written = ({ name, type, value, ttl }: DnsRecord) => ({ name, type, value, ttl });

function recordOf(record: unknown): DnsRecord {
  const [name, type, value, ttl] = ['name', 'type', 'value', 'ttl'].map((field) => fieldOf(record, field));
  if (typeof name === 'string' && typeof type === 'string' && typeof value === 'string' && typeof ttl === 'number')
    return { name, type, value, ttl, proxied: false };
  throw new DnsFailure('unavailable', 'a record from the webhook lacks "name", "type", "value" or the number "ttl"');
}
