/**
 * Warnings about images whose digest could not be resolved. An unreachable registry gets one warning, however many
 * services use it. `isKept` means that the image's services are already pinned to a digest of it, and keep that digest.
 */
import { isLoginRequired } from '../lib/registry-refusal.js';
import { isRegistryUnresponsive } from '../lib/registry-unreachable.js';
import { DOCKER_HUB_CONFIG_KEY, parseImageRegistry } from '../model/image/reference.js';
import type { UnresolvedImage } from './context.js';
import { createWarning, type Warning } from '../model/warnings/warning.js';

/** How the user tells nodes to use only the images that they have, in the stack file or on the command line. */
export type NeverPullHint = '"pull_policy: never"' | '--pull never';

export function listImageWarnings(unresolved: readonly UnresolvedImage[], neverPull: NeverPullHint): Warning[] {
  const groups = new Map<string, [UnresolvedImage, ...UnresolvedImage[]]>();
  for (const entry of unresolved) {
    const causeKey = isRegistryUnresponsive(entry.reason) ? '' : `${String(entry.isKept)} ${getEngineError(entry)}`;
    const key = `${parseImageRegistry(entry.image)} ${causeKey}`;
    const group = groups.get(key);
    if (group) group.push(entry);
    else groups.set(key, [entry]);
  }
  return [...groups.values()].map((group) => createWarning('image_unresolved', formatWarning(group, neverPull)));
}

function formatWarning(group: readonly [UnresolvedImage, ...UnresolvedImage[]], neverPull: NeverPullHint): string {
  const [first] = group;
  const registry =
    parseImageRegistry(first.image) === DOCKER_HUB_CONFIG_KEY ? 'Docker Hub' : parseImageRegistry(first.image);
  const remedy = `Without a registry, use "swarm image push", and then ${neverPull}`;
  const keepPinnedDigests = group.every((entry) => entry.isKept);
  if (isRegistryUnresponsive(first.reason)) {
    const isProxyError = first.reason.includes('proxyconnect');
    const summary = `${isProxyError ? `the proxy to ${registry}` : registry} does not answer (${getRootCause(first)})`;
    return keepPinnedDigests
      ? `${summary}, so services keep the versions that they have`
      : `${summary}, so nodes may run different versions of its images. ${remedy}`;
  }
  const images = group.map(({ image }) => image).join(', ');
  const summary = `${registry} gives no digest for ${images} (${getEngineError(first)})`;
  if (keepPinnedDigests) return `${summary}, so services keep the version that they have`;
  const loginHint =
    !first.withAuth && isLoginRequired(first.reason)
      ? ' For a private registry, use "docker login" and --with-registry-auth.'
      : '';
  return `${summary}, so nodes may run different versions.${loginHint} ${remedy}`;
}

/** Returns the last part of a chained network error ("a: b: c"), which is its root cause. */
const getRootCause = ({ reason }: UnresolvedImage): string => reason.slice(reason.lastIndexOf(': ') + 1).trim();
/** Returns the engine's error without the image and the URL that it begins with. */
const getEngineError = ({ reason }: UnresolvedImage): string =>
  reason.replace(/^No such image: \S+: /, '').replace(/^\w+ "\S+": /, '');
