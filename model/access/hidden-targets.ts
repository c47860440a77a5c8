/**
 * Hides the addresses of backup targets, which only the role `admin` may see. Error messages quote these addresses, and
 * end up in the statuses of volumes and tasks, in alerts, in the logs of commits and in the event history.
 */
import { mapLazyList, type LazyList } from '../../lib/listing.js';
import type { BackupTarget } from '../../proto/types.js';

/**
 * What users have written, and clients send back. A service may well mount the folder of a target, and must not be
 * updated with the target's name in its place.
 */
const USER_FIELDS = new Set(['spec', 'previous_spec', 'definition', 'variables', 'labels']);
/** A path by itself may also be one in a container or a project, so it counts as an address only in these fields. */
const ADDRESS_FIELDS = new Set(['address', 'repository', 'old', 'new']);
const isPath = (text: string): boolean => text.startsWith('/') && !/\s/.test(text);

/** Returns the response with each target's address replaced by the target's name. */
export function hideTargetAddresses<Payload>(response: Payload, targets: Iterable<BackupTarget>): Payload {
  const replacements = [...targets]
    .sort((a, b) => b.spec.address.length - a.spec.address.length)
    .map(({ spec }) => ({ pattern: buildAddressPattern(spec.address), name: `(target ${spec.name})` }));
  const hide = (text: string, field: string): string =>
    isPath(text) && !ADDRESS_FIELDS.has(field)
      ? text
      : replacements.reduce((result, { pattern, name }) => result.replace(pattern, name), text);
  return replacements.length === 0 ? response : (mapStrings(response, '', hide) as Payload);
}

/** restic also prints addresses without "s3:" or "sftp:". A folder such as /data must not match inside another path. */
function buildAddressPattern(address: string): RegExp {
  const escaped = RegExp.escape(address.replace(/^(s3|sftp):|\/+$/gi, ''));
  return new RegExp(`(?<![\\w.-])(s3:|sftp:)?${escaped}(?![\\w-])`, 'gi');
}

function mapStrings(value: unknown, field: string, map: (text: string, field: string) => string): unknown {
  if (typeof value === 'string') return map(value, field);
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array || USER_FIELDS.has(field))
    return value;
  if (Array.isArray(value)) return value.map((item) => mapStrings(item, field, map));
  if (Symbol.iterator in value || Symbol.asyncIterator in value)
    return mapLazyList(value as LazyList<unknown>, (item) => mapStrings(item, field, map));
  if ('task_template' in value) return value; // the specification of a service, in a list
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, mapStrings(item, key, map)]));
}
