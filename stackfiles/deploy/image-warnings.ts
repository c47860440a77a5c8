/**
 * Warnings about images whose digest could not be resolved. An unreachable registry gets one warning, however many
 * services use it.
 */
import { wantsLogin } from '../../lib/registry-refusal.js';
import { hasNoAnswer } from '../../lib/registry-silence.js';
import { HUB, registryOf } from '../../model/image/reference.js';
import type { UnresolvedImage } from './context.js';

/** How the user tells nodes to use only the images that they have, in the stack file or on the command line. */
export type NeverPull = '"pull_policy: never"' | '--pull never';

export function imageWarnings(unresolved: readonly UnresolvedImage[], neverPull: NeverPull): string[] {
  const groups = new Map<string, [UnresolvedImage, ...UnresolvedImage[]]>();
  for (const one of unresolved) {
    const answer = hasNoAnswer(one.reason) ? '' : `${String(one.isKept)} ${causeOf(one)}`;
    const key = `${registryOf(one.image)} ${answer}`;
    const group = groups.get(key);
    if (group) group.push(one);
    else groups.set(key, [one]);
  }
  return [...groups.values()].map((group) => textOf(group, neverPull));
}

function textOf(group: readonly [UnresolvedImage, ...UnresolvedImage[]], neverPull: NeverPull): string {
  const [first] = group;
  const registry = registryOf(first.image) === HUB ? 'Docker Hub' : registryOf(first.image);
  const remedy = `Without a registry, use "swarm image push", and then ${neverPull}`;
  const isKept = group.every((one) => one.isKept);
  if (hasNoAnswer(first.reason)) {
    const isProxys = first.reason.includes('proxyconnect');
    const what = `${isProxys ? `the proxy to ${registry}` : registry} does not answer (${lastOf(first)})`;
    return isKept
      ? `${what}, so services keep the versions that they have`
      : `${what}, so nodes may run different versions of its images. ${remedy}`;
  }
  const images = group.map(({ image }) => image).join(', ');
  const what = `${registry} gives no digest for ${images} (${causeOf(first)})`;
  if (isKept) return `${what}, so services keep the version that they have`;
  const login =
    !first.withAuth && wantsLogin(first.reason)
      ? ' For a private registry, use "docker login" and --with-registry-auth.'
      : '';
  return `${what}, so nodes may run different versions.${login} ${remedy}`;
}

/** Returns the last part of a chained network error ("a: b: c"), which is its root cause. */
const lastOf = ({ reason }: UnresolvedImage): string => reason.slice(reason.lastIndexOf(': ') + 1).trim();
/** Returns the engine's error without the image and the URL that it begins with. */
const causeOf = ({ reason }: UnresolvedImage): string =>
  reason.replace(/^No such image: \S+: /, '').replace(/^\w+ "\S+": /, '');
