import { toApiJson } from '../../proto/api-json.js';

/**
 * Fields that the Docker API omits when they are empty. This matters, because clients compare what they read with what
 * they sent.
 */
const OMITTED_IF_EMPTY: ReadonlySet<string> = new Set([
  ...['MaxReplicas', 'Pids', 'NanoCPUs', 'MemoryBytes', 'StartInterval', 'Options', 'PublishedPort'],
  ...['Interval', 'Timeout', 'Retries', 'StartPeriod'],
  ...['TTY', 'OpenStdin', 'ReadOnly', 'IPv6Enabled', 'Internal', 'Attachable', 'Ingress'],
]);
/** Maps whose keys users choose. Nothing is omitted inside them. */
const USER_MAPS: ReadonlySet<string> = new Set([
  'Labels',
  'Sysctls',
  'Options',
  'Annotations',
  'StorageOpt',
  'DriverOpts',
]);

/** Returns a message in the form that Docker's clients expect. */
export const toDockerJson = (message: object): object => omitEmptyFields(toApiJson(message)) as object;

function omitEmptyFields(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(omitEmptyFields);
  if (typeof value !== 'object' || value === null) return value;
  const fields: Record<string, unknown> = {};
  for (const [name, field] of Object.entries(value)) {
    if (!(OMITTED_IF_EMPTY.has(name) && isEmpty(field)))
      fields[name] = USER_MAPS.has(name) ? field : omitEmptyFields(field);
  }
  return fields;
}

const isEmpty = (value: unknown): boolean =>
  value === 0 || value === false || (typeof value === 'object' && value !== null && Object.keys(value).length === 0);
