/** Converts a service's `build` section to the arguments of `docker build`. No I/O. */
import { BUILT_LABEL } from '../../model/image/built.js';
import type { ServiceBuild } from '../../stackfiles/builds.js';
import type { PackedContext } from './steady-context.js';

export interface BuildCommand {
  /** The flags and the context. */
  args: string[];
  /**
   * Additional environment variables. Secrets are passed here, because every user can see the arguments of a process.
   */
  env: Record<string, string>;
  input: string | AsyncIterable<Buffer>;
}

export interface Wanted {
  tag: string;
  platform: string;
}

/** Keys that the classic builder does not have. */
const OF_BUILDKIT = [
  ...['secrets', 'ssh', 'additional_contexts', 'cache_to', 'no_cache_filter', 'entitlements', 'privileged'],
] as const;

export const keysOfBuildKit = (build: ServiceBuild): string[] =>
  OF_BUILDKIT.filter((key) => (key === 'secrets' ? build.secrets.length > 0 : key in build));

/** If `packed` is given, it replaces the build's context and Dockerfile. */
export function buildCommand(build: ServiceBuild, { tag, platform }: Wanted, packed?: PackedContext): BuildCommand {
  const variable = (index: number): string => `SWARM_BUILD_SECRET_${index}`;
  const values: Record<string, string | readonly string[] | undefined> = {
    tag,
    platform,
    file: packed?.dockerfile ?? (build.dockerfile_inline === undefined ? build.dockerfile : '-'),
    target: build.target,
    'build-arg': pairs(build.args),
    label: pairs({ ...build.labels, [BUILT_LABEL]: 'true' }),
    secret: build.secrets.map((secret, index) =>
      csv(`id=${secret.id}`, 'file' in secret ? `src=${secret.file}` : `env=${variable(index)}`),
    ),
    ssh: Object.entries(build.ssh ?? {}).map(([id, path]) => (path === '' ? id : `${id}=${path}`)),
    'build-context': pairs(build.additional_contexts),
    'cache-from': build.cache_from,
    'cache-to': build.cache_to,
    'no-cache-filter': build.no_cache_filter,
    network: build.network,
    'add-host': build.extra_hosts,
    'shm-size': build.shm_size,
    ulimit: Object.entries(build.ulimits ?? {}).map(([name, limit]) =>
      typeof limit === 'number' ? `${name}=${limit}` : `${name}=${limit.soft}:${limit.hard}`,
    ),
    allow: [...(build.entitlements ?? []), ...(build.privileged ? ['security.insecure'] : [])],
  };
  const flags = Object.entries(values).flatMap(([flag, all = []]) => [all].flat().map((one) => `--${flag}=${one}`));
  const secrets = build.secrets.flatMap((secret, index) =>
    'value' in secret ? [[variable(index), secret.value] as const] : [],
  );
  return {
    args: [
      ...flags,
      ...(build.no_cache ? ['--no-cache'] : []),
      ...(build.pull ? ['--pull'] : []),
      packed ? '-' : build.context,
    ],
    // Attestations contain timestamps, and would give a cached image a new id.
    env: { BUILDX_NO_DEFAULT_ATTESTATIONS: '1', ...Object.fromEntries(secrets) },
    input: packed?.archive ?? build.dockerfile_inline ?? '',
  };
}

/**
 * Returns a key that is equal for builds with the same result, regardless of their services and the order of their
 * keys.
 */
export function buildKey(build: ServiceBuild, platform: string): string {
  const sorted = (values = {}): Record<string, string> => Object.fromEntries(Object.entries<string>(values).sort());
  const inOrder = { ...build, args: sorted(build.args), labels: sorted(build.labels) };
  return JSON.stringify(buildCommand(inOrder, { tag: '', platform }));
}

const pairs = (values: Readonly<Record<string, string>> = {}): string[] =>
  Object.entries(values).map(([name, value]) => `${name}=${value}`);

/** The docker command parses a flag with several fields as CSV (RFC 4180). */
const csv = (...fields: string[]): string =>
  fields.map((field) => (/[",\r\n]/.test(field) ? `"${field.replaceAll('"', '""')}"` : field)).join(',');
