/**
 * The scheduler's filter for images that must not be pulled (`never_pull`), and related checks. The leader records for
 * each node whether it has such an image. The record's `obstacle` says why the node cannot run it, and is "" if it can.
 */
import type { Node, Task } from '../../../../proto/types.js';
import type { NodeInfo } from '../node-info.js';
import { formatNodeCount, type PlacementFilter } from './filter.js';

const findImageRecord = (node: Node, image: string) => node.images.find(({ name }) => name === image);

/**
 * If the task's image must not be pulled, requires a node that can run the image anyway. manager/services/images
 * collects that information from the nodes.
 */
export const requireLocalImage: PlacementFilter = (task) => {
  const { image, never_pull } = task.spec.container_spec;
  if (!never_pull) return undefined;
  return {
    key: image,
    dependsOnNodeOnly: true,
    fits: ({ node }) => findImageRecord(node, image)?.obstacle === '',
    listRejections: ({ node }) => [
      findImageRecord(node, image)?.obstacle ?? 'the node has not said yet whether it has the image',
    ],
    explain: (count) => `image missing or for another platform on ${formatNodeCount(count)}`,
  };
};

/** Whether the node had the task's image when it was last asked. */
export const hasImage = (node: Node, { spec: { container_spec } }: Task): boolean =>
  container_spec.never_pull && findImageRecord(node, container_spec.image)?.presence === 'present';

/**
 * Whether no node has been asked for the task's image yet. Marking the task as unschedulable during that short time
 * would make an update continue as if there were no room for the task.
 */
export function isImageUnchecked({ spec }: Task, nodeInfos: ReadonlyMap<string, NodeInfo>): boolean {
  const { image, never_pull } = spec.container_spec;
  if (!never_pull) return false;
  const ready = [...nodeInfos.values()].filter(({ node }) => node.status.state === 'ready');
  return ready.length > 0 && ready.every(({ node }) => !findImageRecord(node, image));
}

/** Returns the node as if it could run every named image that has not been checked yet. */
export function withAssumedImages(node: Node, names: readonly string[]): Node {
  const assumed = names
    .filter((name) => !findImageRecord(node, name))
    .map((name) => ({ name, obstacle: '', presence: 'undetermined' as const }));
  return assumed.length === 0 ? node : { ...node, images: [...node.images, ...assumed] };
}
