/**
 * Hides the addresses of backup targets, which only the role `admin` may see. Error messages quote these addresses, and
 * end up in volume statuses, alerts and the timeline.
 */
import type { BackupTarget } from '../../proto/types.js';

/** Returns the response with each target's address replaced by the target's name, in all strings. */
export function withoutAddresses<Answer>(answer: Answer, targets: Iterable<BackupTarget>): Answer {
  const names = [...targets]
    .sort((a, b) => b.spec.address.length - a.spec.address.length)
    .map(({ spec }) => ({ pattern: patternOf(spec.address), name: `(target ${spec.name})` }));
  const hide = (text: string): string => names.reduce((rest, { pattern, name }) => rest.replace(pattern, name), text);
  return names.length === 0 ? answer : (mapTexts(answer, hide) as Answer);
}

/** restic also prints addresses without "s3:" or "sftp:". A folder such as /data must not match inside another path. */
function patternOf(address: string): RegExp {
  const place = address.replace(/^(s3|sftp):|\/+$/gi, '').replace(/[$()*+.?[\\\]^{|}]/g, '\\$&');
  return new RegExp(`(?<![\\w.-])(s3:|sftp:)?${place}(?![\\w-])`, 'gi');
}

function mapTexts(value: unknown, map: (text: string) => string): unknown {
  if (typeof value === 'string') return map(value);
  if (Array.isArray(value)) return value.map((each) => mapTexts(each, map));
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, mapTexts(each, map)]));
}
