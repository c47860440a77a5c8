import { formatPlatform, supportsAnyPlatform } from '../../../../model/image/platform.js';
import { formatNodeCount, type PlacementFilter } from './filter.js';

/**
 * A scheduler filter that requires a node whose platform (OS and architecture) the task's image supports. A part of the
 * platform that the image leaves unset matches every value. Returns undefined, which means no restriction, if the task
 * lists no platforms.
 */
export const requirePlatform: PlacementFilter = (task) => {
  const supported = task.spec.placement?.platforms ?? [];
  if (supported.length === 0) return undefined;
  return {
    key: supported.map(formatPlatform).join(' '),
    dependsOnNodeOnly: true,
    fits: ({ node }) => supportsAnyPlatform(supported, node),
    listRejections: ({ node }) => {
      const nodePlatform = node.description ? formatPlatform(node.description.platform) : 'not known';
      return [`platform: the image is for ${supported.map(formatPlatform).join(', ')}, the node is ${nodePlatform}`];
    },
    explain: (count) => `unsupported platform on ${formatNodeCount(count)}`,
  };
};
