/** What `swarm status` says about the pins of HAProxy's and restic's images. None of it causes an alert. */
import { formatShortList } from '../../lib/short-list.js';
import type { SystemImage } from '../../proto/gen/swarm/v1/SystemImage.js';
import type { Node } from '../../proto/types.js';
import { getImageDigest } from '../image/reference.js';
import {
  findSystemImage,
  isBeingRenewed,
  listUsedSystemImages,
  RENEW_COMMAND,
  type SystemImageUsers,
} from '../image/system-images.js';
import { getNodeName } from '../node/name.js';
import { getProxyImage } from '../route/settings.js';

/** "sha256:" and twelve digits, as Docker shortens ids. */
const SHORT_DIGEST_LENGTH = 19;

interface SystemImageView extends SystemImageUsers {
  nodes: { get(id: string): Node | undefined; values(): Iterable<Node> };
}

export function buildSystemImageNotes(view: SystemImageView): string[] {
  return listUsedSystemImages(view).flatMap((image) => {
    const pinned = findSystemImage(view.cluster(), image);
    if (!pinned || isBeingRenewed(pinned)) return [];
    const running = describeRunningVersion(view, pinned);
    const failure = findCurrentFailure(pinned);
    if (failure !== undefined)
      return `The renewal of ${image} has stopped: ${failure}. ${running}. Try again with "${RENEW_COMMAND}"`;
    if (pinned.newer_pin === '') return [];
    return `The tag ${image} has moved, and may have security fixes. ${running}. Renew it with "${RENEW_COMMAND}"`;
  });
}

/** Leaves out a registry that could not be reached, and the failure of an image from which the tag has moved on. */
function findCurrentFailure({ renewal, newer_pin }: SystemImage): string | undefined {
  if (!renewal || renewal.pin === '') return undefined;
  return newer_pin === '' || newer_pin === renewal.pin ? renewal.failure : undefined;
}

/** Returns a sentence without its full stop. restic runs only during backups, so its version is not known. */
export function describeRunningVersion(
  view: Pick<SystemImageView, 'cluster' | 'nodes'>,
  { image, pin }: SystemImage,
): string {
  const shortDigest = getImageDigest(pin).slice(0, SHORT_DIGEST_LENGTH);
  if (image !== getProxyImage(view.cluster())) return `Backups use ${shortDigest}`;
  const upNodes = [...view.nodes.values()].filter(({ status }) => status.state !== 'down');
  const versions = new Set(upNodes.flatMap(({ description }) => description?.proxy?.version || []));
  return `The proxies run ${versions.size > 0 ? `HAProxy ${formatShortList([...versions].sort())}` : shortDigest}`;
}

export function describeRenewals(view: Pick<SystemImageView, 'cluster' | 'nodes'>): string[] {
  return (view.cluster()?.system_images ?? []).filter(isBeingRenewed).map(({ image, renewal }) => {
    const node = view.nodes.get(renewal?.node_id ?? '');
    return `${image} is being renewed${node ? `: replacing the proxy of node ${getNodeName(node)}` : ''}`;
  });
}
