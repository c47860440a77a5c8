/** The key `build` of a service (Compose Specification, "Build"). */
import { resolve } from 'node:path';
import { plainValue, type StackNode } from '../yaml/parse.js';
import { extraHosts, platform, sizeText, ulimits } from './container.js';
import { inherited } from './environment.js';
import { anything, either, scalar } from './form.js';
import {
  absolute,
  accepting,
  distinct,
  entry,
  field,
  flag,
  ignored,
  invalid,
  list,
  mapOrPairs,
  missing,
  placed,
  record,
  required,
  text,
  textOrTexts,
  texts,
  warnAt,
} from './read.js';
import type { Field, ReadContext, Reader } from './read.js';

/** Whether this is a git repository, an archive on a server, or an image, rather than a local path. */
const isUrl = (place: string): boolean => /^([a-z][a-z0-9+-]*:\/\/|git@|github\.com\/)/.test(place);

const placeOf = (written: string, node: StackNode, context: ReadContext): string =>
  isUrl(written) ? written : absolute(written, node, context);

const place: Reader<string> = accepting(scalar('path or URL'), (node, context) => {
  const written = text(node, context);
  return written === undefined ? undefined : placeOf(written, node, context);
});

const pairs = mapOrPairs(null);

/** Reads a mapping or a list of pairs. `resolveValue` computes each value, and returns null to leave the pair out. */
function pairsWith(
  valueOf: (name: string, written: string | null, node: StackNode, context: ReadContext) => string | null,
): Reader<Record<string, string>> {
  return accepting(pairs.form, (node, context) => {
    const read = Object.entries(pairs(node, context) ?? {}).flatMap(([name, written]) => {
      const value = valueOf(name, written, entry(node, name) ?? node, context);
      return value === null ? [] : [[name, value] as const];
    });
    return Object.fromEntries(read);
  });
}

const args = pairsWith((name, written, node, context) => {
  const value = written ?? inherited(name, node, context);
  return value && context.stored.literal(value, node, context.problems);
});

const agents = pairsWith((_, written, node, context) => (written ? absolute(written, node, context) : ''));

const contexts = pairsWith((name, written, node, context) => {
  if (written && !written.startsWith('service:')) return placeOf(written, node, context);
  const why = written
    ? 'the image of another service cannot be a context: make it a stage of this Dockerfile'
    : `"${name}" needs a path or a URL`;
  return invalid(node, context, why) ?? null;
});

function withoutEffect(why: string): Field<never> {
  const warns = accepting<never>(anything, (node, context) => {
    warnAt(node.at, context, `${node.path} has no effect. ${why}`);
    return undefined;
  });
  return ignored(warns, why);
}
const attestation = withoutEffect('Nodes get the image without attestations.');

const inDockerfile = withoutEffect('Set it in `RUN --mount`.');

const secretKeys = record({
  source: required(text, 'The key of the secret at the top level.'),
  target: field(text, 'Its `id` in the Dockerfile. Default: the source.'),
  uid: inDockerfile,
  gid: inDockerfile,
  mode: inDockerfile,
});

export interface BuildGrant {
  source: string;
  target?: string;
}

const secret: Reader<BuildGrant> = placed(either(scalar('name'), secretKeys.form), (node, context) => {
  const keys = node.kind === 'map' ? secretKeys(node, context) : { source: text(node, context) };
  if (keys?.source !== undefined) return { ...keys, source: keys.source };
  return node.kind === 'map' ? missing(node, context, ['source'], '"source" must be given') : undefined;
});

const buildKeys = record({
  context: field(place, 'The folder or repository with the files of the build. Default: the folder of the stack file.'),
  dockerfile: field(text, 'The Dockerfile. A relative path starts at the context.'),
  dockerfile_inline: field(text, 'The text of the Dockerfile, instead of `dockerfile`.'),
  args: field(args, 'Values for `ARG`. One without a value takes it from the command that deploys.'),
  target: field(text, 'The stage of the Dockerfile to build.'),
  platforms: field(distinct(list(platform)), 'Builds for no other platforms. Default: those of the nodes.'),
  secrets: field(list(secret), 'Secrets for `RUN --mount=type=secret`.'),
  ssh: field(agents, 'For `RUN --mount=type=ssh`: `default` for your agent, or `ID=PATH` for a key.'),
  additional_contexts: field(contexts, 'More contexts, by name.'),
  cache_from: field(texts, 'Caches to read.'),
  cache_to: field(texts, 'Caches to write.'),
  no_cache: field(flag, 'Uses no cache.'),
  no_cache_filter: field(textOrTexts, 'Stages that use no cache.'),
  pull: field(flag, 'Asks the registry for newer base images.'),
  labels: field(mapOrPairs(''), 'Labels of the image.'),
  network: field(text, 'The network of `RUN`, such as `host` or `none`.'),
  extra_hosts: field(extraHosts, 'More lines for `/etc/hosts` during the build.'),
  shm_size: field(sizeText, 'The size of `/dev/shm` during the build.'),
  ulimits: field(ulimits, 'Limits of each process during the build.'),
  entitlements: field(texts, 'What the build may do beyond the usual, such as `network.host`.'),
  privileged: field(flag, 'The same as the entitlement `security.insecure`.'),
  tags: withoutEffect('The image is named by its content.'),
  isolation: withoutEffect('It is for Windows containers.'),
  provenance: attestation,
  sbom: attestation,
});

/** All local paths in it are absolute. */
export type BuildConfig = NonNullable<ReturnType<typeof buildKeys>> & { context: string };

/**
 * Returns the value as it was written, for `stack config`. Only a deploy that builds validates it, with `readBuild`.
 */
export const build: Reader<unknown> = accepting(either(place.form, buildKeys.form), (node) =>
  node.kind === 'scalar' && typeof node.value === 'string' ? { context: node.value } : plainValue(node),
);

export function readBuild(node: StackNode, context: ReadContext): BuildConfig | undefined {
  if (node.kind === 'scalar') {
    const only = place(node, context);
    return only === undefined ? undefined : { context: only };
  }
  const keys = buildKeys(node, context);
  if (!keys) return undefined;
  const { context: from = node.origin.folder, dockerfile, dockerfile_inline } = keys;
  if (dockerfile === undefined) return { ...keys, context: from };
  if (dockerfile_inline !== undefined)
    return invalid(node, context, '"dockerfile" and "dockerfile_inline" exclude each other');
  return { ...keys, context: from, dockerfile: isUrl(from) ? dockerfile : resolve(from, dockerfile) };
}
