/** Converts a service's `build` section to the arguments of `docker build`. No I/O. */
import { BUILD_CPU_SHARES, type BuildLimits } from '../../model/follow/build-calls.js';
import { BUILT_LABEL } from '../../model/image/built.js';
import type { ServiceBuild } from '../../stackfiles/builds.js';
import type { PackedContext } from './reproducible-context.js';

export interface BuildCommand {
  /** The flags and the context. */
  args: string[];
  /**
   * Additional environment variables. Secrets are passed here, because every user can see the arguments of a process.
   */
  env: Record<string, string>;
  /** The stdin of `docker build`: an inline Dockerfile, a context archive, or "". */
  input: string | AsyncIterable<Buffer>;
}

export interface BuildTarget {
  tag: string;
  platform: string;
}

/**
 * `packed` is a tar archive of the build context, including the Dockerfile. If it is given, it goes to stdin, and
 * replaces the build's context and Dockerfile.
 */
export function toBuildCommand(
  build: ServiceBuild,
  { tag, platform }: BuildTarget,
  packed?: PackedContext,
): BuildCommand {
  const getSecretVariable = (index: number): string => `SWARM_BUILD_SECRET_${index}`;
  const values: Record<string, string | readonly string[] | undefined> = {
    tag,
    platform,
    file: packed?.dockerfile ?? (build.dockerfile_inline === undefined ? build.dockerfile : '-'),
    target: build.target,
    'build-arg': formatPairs(build.args),
    label: formatPairs({ ...build.labels, [BUILT_LABEL]: 'true' }),
    secret: build.secrets.map((secret, index) =>
      formatCsv(`id=${secret.id}`, 'file' in secret ? `src=${secret.file}` : `env=${getSecretVariable(index)}`),
    ),
    ssh: Object.entries(build.ssh ?? {}).map(([id, path]) => (path === '' ? id : `${id}=${path}`)),
    'build-context': formatPairs(build.additional_contexts),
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
  const flags = Object.entries(values).flatMap(([flag, flagValues = []]) =>
    [flagValues].flat().map((value) => `--${flag}=${value}`),
  );
  const secrets = build.secrets.flatMap((secret, index) =>
    'value' in secret ? [[getSecretVariable(index), secret.value] as const] : [],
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

/** For a build on a node. There, the classic builder must not keep the container of a step that has failed. */
export function toLimitFlags({ memoryBytes, cgroupParent }: BuildLimits, usesBuildKit: boolean): string[] {
  if (usesBuildKit) return cgroupParent === undefined ? [] : [`--cgroup-parent=${cgroupParent}`];
  return [`--cpu-shares=${BUILD_CPU_SHARES}`, `--memory=${memoryBytes}`, '--force-rm'];
}

/**
 * Returns a key that is equal for builds with the same result, regardless of their services and the order of their
 * keys.
 */
export function computeBuildKey(build: ServiceBuild, platform: string): string {
  const sortKeys = (values = {}): Record<string, string> => Object.fromEntries(Object.entries<string>(values).sort());
  const normalized = { ...build, args: sortKeys(build.args), labels: sortKeys(build.labels) };
  return JSON.stringify(toBuildCommand(normalized, { tag: '', platform }));
}

const formatPairs = (values: Readonly<Record<string, string>> = {}): string[] =>
  Object.entries(values).map(([name, value]) => `${name}=${value}`);

/** The docker command parses a flag with several fields as CSV (RFC 4180). */
const formatCsv = (...fields: string[]): string =>
  fields.map((field) => (/[",\r\n]/.test(field) ? `"${field.replaceAll('"', '""')}"` : field)).join(',');
