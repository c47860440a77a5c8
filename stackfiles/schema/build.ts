/**
 * The schema of a service's key `build` (Compose Specification, "Build"). It is made of readers: functions that turn a
 * YAML node into a value, or report a problem and return undefined. A reader's `form` describes the syntax that it
 * accepts. The forms and the fields' descriptions go into the documentation and the JSON schema.
 */
import { resolve } from 'node:path';
import { createWarning } from '../../model/warnings/warning.js';
import { toPlainValue, type StackNode } from '../yaml/parse.js';
import { extraHosts, platform, sizeText, ulimits } from './container.js';
import { getInheritedValue } from './environment.js';
import { anything, either, scalar } from './form.js';
import {
  toAbsolutePath,
  defineReader,
  distinct,
  findChild,
  field,
  flag,
  ignored,
  reportInvalid,
  list,
  mapOrPairs,
  reportMissing,
  defineLocatedReader,
  record,
  required,
  text,
  textOrList,
  textList,
  warnAt,
} from './read.js';
import type { FieldReader, ReadContext, ValueReader } from './read.js';

/** Whether this is a git repository, an archive on a server, or an image, rather than a local path. */
const isUrl = (location: string): boolean => /^([a-z][a-z0-9+-]*:\/\/|git@|github\.com\/)/.test(location);

const resolveLocation = (raw: string, node: StackNode, context: ReadContext): string =>
  isUrl(raw) ? raw : toAbsolutePath(raw, node, context);

const pathOrUrl: ValueReader<string> = defineReader(scalar('path or URL'), (node, context) => {
  const raw = text(node, context);
  return raw === undefined ? undefined : resolveLocation(raw, node, context);
});

const pairs = mapOrPairs(null);

/** Reads a mapping or a list of pairs. `resolveValue` computes each value, and returns null to leave the pair out. */
function pairsResolvedBy(
  resolveValue: (name: string, raw: string | null, node: StackNode, context: ReadContext) => string | null,
): ValueReader<Record<string, string>> {
  return defineReader(pairs.form, (node, context) => {
    const entries = Object.entries(pairs(node, context) ?? {}).flatMap(([name, raw]) => {
      const value = resolveValue(name, raw, findChild(node, name) ?? node, context);
      return value === null ? [] : [[name, value] as const];
    });
    return Object.fromEntries(entries);
  });
}

/**
 * The cluster can store variables for a stack, which normally stay placeholders while the file is read. Build arguments
 * need real values, so those placeholders are filled in here.
 */
const args = pairsResolvedBy((name, raw, node, context) => {
  const value = raw ?? getInheritedValue(name, node, context);
  return value && context.stored.resolveLiteral(value, node, context.problems);
});

const sshAgents = pairsResolvedBy((_, raw, node, context) => (raw ? toAbsolutePath(raw, node, context) : ''));

export const SERVICE_CONTEXT_PREFIX = 'service:';
export const IMAGE_CONTEXT_PREFIX = 'docker-image://';

const contexts = pairsResolvedBy((name, raw, node, context) => {
  if (!raw) return reportInvalid(node, context, `"${name}" needs a path, a URL or "service:NAME"`) ?? null;
  return raw.startsWith(SERVICE_CONTEXT_PREFIX) ? raw : resolveLocation(raw, node, context);
});

function ignoredWithWarning(reason: string): FieldReader<never> {
  const warningReader = defineReader<never>(anything, (node, context) => {
    warnAt(node.at, context, createWarning('ignored_build_key', `${node.path} has no effect. ${reason}`));
    return undefined;
  });
  return ignored(warningReader, reason);
}
const attestation = ignoredWithWarning('Nodes get the image without attestations.');

const mountOption = ignoredWithWarning('Set it in `RUN --mount`.');

const secretKeys = record({
  source: required(text, 'The key of the secret at the top level.'),
  target: field(text, 'Its `id` in the Dockerfile. Default: the source.'),
  uid: mountOption,
  gid: mountOption,
  mode: mountOption,
});

export interface BuildSecretReference {
  source: string;
  target?: string;
}

const secret: ValueReader<BuildSecretReference> = defineLocatedReader(
  either(scalar('name'), secretKeys.form),
  (node, context) => {
    const keys = node.kind === 'map' ? secretKeys(node, context) : { source: text(node, context) };
    if (keys?.source !== undefined) return { ...keys, source: keys.source };
    return node.kind === 'map' ? reportMissing(node, context, ['source'], '"source" must be given') : undefined;
  },
);

const buildKeys = record({
  context: field(
    pathOrUrl,
    'The folder or repository with the files of the build. Default: the folder of the stack file.',
  ),
  dockerfile: field(text, 'The Dockerfile. A relative path starts at the context.'),
  dockerfile_inline: field(text, 'The text of the Dockerfile, instead of `dockerfile`.'),
  args: field(args, 'Values for `ARG`. One without a value takes it from the command that deploys.'),
  target: field(text, 'The stage of the Dockerfile to build.'),
  platforms: field(distinct(list(platform)), 'Builds for no other platforms. Default: those of the nodes.'),
  secrets: field(list(secret), 'Secrets for `RUN --mount=type=secret`, also from sealed variables.'),
  ssh: field(sshAgents, 'For `RUN --mount=type=ssh`: `default` for your agent, or `ID=PATH` for a key.'),
  additional_contexts: field(contexts, 'More contexts, by name. `service:NAME` is the image of that service.'),
  cache_from: field(textList, 'Caches to read.'),
  cache_to: field(textList, 'Caches to write.'),
  no_cache: field(flag, 'Uses no cache.'),
  no_cache_filter: field(textOrList, 'Stages that use no cache.'),
  pull: field(flag, 'Asks the registry for newer base images.'),
  labels: field(mapOrPairs(''), 'Labels of the image.'),
  network: field(text, 'The network of `RUN`, such as `host` or `none`.'),
  extra_hosts: field(extraHosts, 'More lines for `/etc/hosts` during the build.'),
  shm_size: field(sizeText, 'The size of `/dev/shm` during the build.'),
  ulimits: field(ulimits, 'Limits of each process during the build.'),
  entitlements: field(textList, 'What the build may do beyond the usual, such as `network.host`.'),
  privileged: field(flag, 'The same as the entitlement `security.insecure`.'),
  tags: field(textList, 'More names under which other builds of the stack find the image, besides `image`.'),
  isolation: ignoredWithWarning('It is for Windows containers.'),
  provenance: attestation,
  sbom: attestation,
});

/** A validated `build` section. All its local paths are absolute. */
export type BuildConfig = NonNullable<ReturnType<typeof buildKeys>> & { context: string };

/**
 * Returns the value as it was written, for `stack config`. Only a deploy that builds validates it, with `readBuild`.
 */
export const build: ValueReader<unknown> = defineReader(either(pathOrUrl.form, buildKeys.form), (node) =>
  node.kind === 'scalar' && typeof node.value === 'string' ? { context: node.value } : toPlainValue(node),
);

export function readBuild(node: StackNode, context: ReadContext): BuildConfig | undefined {
  if (node.kind === 'scalar') {
    const location = pathOrUrl(node, context);
    return location === undefined ? undefined : { context: location };
  }
  const keys = buildKeys(node, context);
  if (!keys) return undefined;
  const { context: buildContext = node.origin.folder, dockerfile, dockerfile_inline } = keys;
  if (dockerfile === undefined) return { ...keys, context: buildContext };
  if (dockerfile_inline !== undefined)
    return reportInvalid(node, context, '"dockerfile" and "dockerfile_inline" exclude each other');
  return {
    ...keys,
    context: buildContext,
    dockerfile: isUrl(buildContext) ? dockerfile : resolve(buildContext, dockerfile),
  };
}
