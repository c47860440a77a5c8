/** Compares two services' specifications field by field, both in the Engine API's JSON. Pure. */
import { isDeepStrictEqual } from 'node:util';

export interface Difference {
  /** Such as `TaskTemplate.ContainerSpec.Image`. Items of a list have their index: `Mounts[0].Source`. */
  field: string;
  docker: unknown;
  swarm: unknown;
}

/** An intended difference. */
export interface Allowed {
  field: RegExp;
  reason: string;
  /** Restricts the row to certain values. Default: any values. */
  when?: (difference: Difference) => boolean;
}

export const ALLOWED: readonly Allowed[] = [
  { field: /\.(SecretID|ConfigID)$/, reason: 'each cluster gives its own ids' },
  {
    field: /^TaskTemplate\.Runtime$/,
    reason: 'tasks are always containers',
    when: ({ docker, swarm }) => docker === 'container' && swarm === undefined,
  },
  {
    field: /^TaskTemplate\.ContainerSpec\.Isolation$/,
    reason: 'isolation is a choice of Windows hosts only',
    when: ({ docker, swarm }) => docker === 'default' && swarm === undefined,
  },
  {
    field: /^DependsOn$/,
    reason: 'depends_on is followed here; Docker ignores it',
    when: ({ docker }) => docker === undefined,
  },
  {
    field: /^EnvFileDialect$/,
    reason: 'a new stack reads env files as Compose does, and records that',
    when: ({ docker }) => docker === undefined,
  },
  {
    field: /^TaskTemplate\.RestartPolicy\.Condition$/,
    reason: 'without restart and deploy, a service that exits with 0 is done, as in Compose',
    when: ({ docker, swarm }) => docker === 'any' && swarm === 'on-failure',
  },
  {
    field: /^UpdateConfig\.OrderUnset$/,
    reason: 'a service records that its file has chosen no order',
    when: ({ docker }) => docker === undefined,
  },
];

/** Fields for which zero differs from a missing value. For all others, both mean the default. */
const ZERO_MEANS =
  /(ContainerSpec\.(Init|StopGracePeriod)|RestartPolicy\.Delay|Replicated\.Replicas|Mode\.Global|GlobalJob)$/;

/** Returns every field in which the two differ. */
export function compareSpecs(docker: unknown, swarm: unknown): Difference[] {
  return compare(withoutBlanks(docker, ''), withoutBlanks(swarm, ''), '');
}

function compare(docker: unknown, swarm: unknown, field: string): Difference[] {
  if (isDeepStrictEqual(docker, swarm)) return [];
  if (Array.isArray(docker) && Array.isArray(swarm) && docker.length === swarm.length) {
    return docker.flatMap((item, i) => compare(item, swarm[i], `${field}[${i}]`));
  }
  if (!isRecord(docker) || !isRecord(swarm)) return [{ field, docker, swarm }];
  const names = [...new Set([...Object.keys(docker), ...Object.keys(swarm)])].sort();
  return names.flatMap((name) => compare(docker[name], swarm[name], field === '' ? name : `${field}.${name}`));
}

/** Removes fields without meaning: null, "", [], {}, and zeros and falses that are defaults. */
function withoutBlanks(value: unknown, path: string): unknown {
  if (Array.isArray(value)) return value.map((item) => withoutBlanks(item, path));
  if (!isRecord(value)) return value;
  const entries = Object.entries(value).map(([name, field]) => {
    return [name, withoutBlanks(field, `${path}.${name}`)] as const;
  });
  return Object.fromEntries(
    entries.filter(([name, field]) => !isBlank(field) || (field !== null && ZERO_MEANS.test(`${path}.${name}`))),
  );
}

function isBlank(value: unknown): boolean {
  if (value === null || value === undefined || value === '' || value === 0 || value === false) return true;
  return Array.isArray(value) ? value.length === 0 : isRecord(value) && Object.keys(value).length === 0;
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns the row of the table that allows a difference. */
export function allowanceFor(difference: Difference): Allowed | undefined {
  return ALLOWED.find(({ field, when }) => field.test(difference.field) && (when?.(difference) ?? true));
}
