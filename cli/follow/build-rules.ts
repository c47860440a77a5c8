/** What the build of a followed branch may use. The docker command reads these paths itself, so they are checked first. */
import { isAbsolute } from 'node:path';
import { swarmError } from '../../lib/errors.js';
import type { FollowSpec } from '../../proto/types.js';
import type { ServiceBuild } from '../../stackfiles/builds.js';
import { IMAGE_CONTEXT_PREFIX, SERVICE_CONTEXT_PREFIX } from '../../stackfiles/schema/build.js';

interface BuildRule {
  isBroken: (build: ServiceBuild) => boolean;
  why: string;
  /** It reaches the node's network or kernel, and no file of the manager. */
  isForAdmin?: true;
}

const READS_OUTSIDE = 'it may read only the files of its repository';
const NEEDS_ADMIN = 'that takes the role admin ("swarm stack follow --role admin")';
const isImageContext = (location: string): boolean =>
  [IMAGE_CONTEXT_PREFIX, SERVICE_CONTEXT_PREFIX].some((prefix) => location.startsWith(prefix));

/** The compiler requires a row for each key of `build`. Null: any value is safe, or it is a path that the checkout checks. */
const BUILD_RULES: Readonly<Record<keyof ServiceBuild, BuildRule | null>> = {
  context: { isBroken: ({ context }) => !isAbsolute(context), why: READS_OUTSIDE },
  additional_contexts: {
    // The docker command would take the part of a name after "=" as the beginning of the path.
    isBroken: ({ additional_contexts: contexts = {} }) =>
      Object.entries(contexts).some(
        ([name, value]) => name.includes('=') || !(isAbsolute(value) || isImageContext(value)),
      ),
    why: READS_OUTSIDE,
  },
  ssh: { isBroken: ({ ssh = {} }) => Object.keys(ssh).length > 0, why: 'it gets no SSH keys' },
  cache_from: {
    isBroken: ({ cache_from = [] }) => cache_from.some((cache) => !/^(type=registry,ref=)?[\w./:@-]+$/.test(cache)),
    why: 'it may read a cache only from a registry',
  },
  cache_to: {
    isBroken: ({ cache_to = [] }) => cache_to.some((cache) => cache !== 'type=inline'),
    why: 'its node keeps the cache',
  },
  network: {
    isBroken: ({ network = 'default' }) => network !== 'default' && network !== 'none',
    why: NEEDS_ADMIN,
    isForAdmin: true,
  },
  entitlements: { isBroken: ({ entitlements = [] }) => entitlements.length > 0, why: NEEDS_ADMIN, isForAdmin: true },
  privileged: { isBroken: ({ privileged }) => privileged === true, why: NEEDS_ADMIN, isForAdmin: true },
  ...{ dockerfile: null, dockerfile_inline: null, secrets: null, args: null, target: null, platforms: null },
  ...{ no_cache: null, no_cache_filter: null, pull: null, labels: null, extra_hosts: null, shm_size: null },
  ...{
    ulimits: null,
    imageNames: null,
    isolation: null,
    provenance: null,
    sbom: null,
    service: null,
    constraints: null,
  },
};

/** Throws FOLLOW_BUILD_REFUSED. */
export function checkBuildSettings(build: ServiceBuild, role: FollowSpec['role']): void {
  for (const [key, rule] of Object.entries(BUILD_RULES))
    if (rule?.isBroken(build) && !(rule.isForAdmin && role === 'admin'))
      throw swarmError('FOLLOW_BUILD_REFUSED', { service: build.service, key: `this "${key}"`, why: rule.why });
}

export const listContextFolders = ({ context, additional_contexts = {} }: ServiceBuild): string[] => [
  context,
  ...Object.values(additional_contexts).filter((location) => !isImageContext(location)),
];

/** Returns the files that the docker command may open by their names. Links within a context are sent as links. */
export function listBuildFiles(build: ServiceBuild): string[] {
  const { context, dockerfile, secrets } = build;
  const dockerfiles = dockerfile === undefined ? [`${context}/Dockerfile`, `${context}/dockerfile`] : [dockerfile];
  return [
    ...listContextFolders(build).map((folder) => `${folder}/.dockerignore`),
    ...dockerfiles.flatMap((file) => [file, `${file}.dockerignore`]),
    ...secrets.flatMap((secret) => ('file' in secret ? secret.file : [])),
  ];
}
