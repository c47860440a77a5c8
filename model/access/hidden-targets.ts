/**
 * Hides the addresses of backup targets, which only the role `admin` may see. Error messages quote these addresses, and
 * end up in volume statuses, alerts and the event history.
 */
import type { BackupTarget } from '../../proto/types.js';

/** Returns the response with each target's address replaced by the target's name, in all strings. */
export function hideTargetAddresses<Payload>(response: Payload, targets: Iterable<BackupTarget>): Payload {
  const replacements = [...targets]
    .sort((a, b) => b.spec.address.length - a.spec.address.length)
    .map(({ spec }) => ({ pattern: buildAddressPattern(spec.address), name: `(target ${spec.name})` }));
  const hide = (text: string): string =>
    replacements.reduce((result, { pattern, name }) => result.replace(pattern, name), text);
  return replacements.length === 0 ? response : (mapStrings(response, hide) as Payload);
}

/** restic also prints addresses without "s3:" or "sftp:". A folder such as /data must not match inside another path. */
function buildAddressPattern(address: string): RegExp {
  const escaped = address.replace(/^(s3|sftp):|\/+$/gi, '').replace(/[$()*+.?[\\\]^{|}]/g, '\\$&');
  return new RegExp(`(?<![\\w.-])(s3:|sftp:)?${escaped}(?![\\w-])`, 'gi');
}

function mapStrings(value: unknown, map: (text: string) => string): unknown {
  if (typeof value === 'string') return map(value);
  if (Array.isArray(value)) return value.map((item) => mapStrings(item, map));
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, mapStrings(item, map)]));
}
