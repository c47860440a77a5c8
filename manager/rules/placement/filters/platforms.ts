import { formatPlatform, suitsPlatforms } from '../../../../model/image/platform.js';
import { nodes, type Filter } from './filter.js';

/**
 * Requires a node whose platform the image supports. A part of the platform that the image leaves unset matches every
 * value.
 */
export const platforms: Filter = (task) => {
  const wanted = task.spec.placement?.platforms ?? [];
  if (wanted.length === 0) return undefined;
  return {
    key: wanted.map(formatPlatform).join(' '),
    isOfNode: true,
    fits: ({ node }) => suitsPlatforms(wanted, node),
    refusals: ({ node }) => {
      const own = node.description ? formatPlatform(node.description.platform) : 'not known';
      return [`platform: the image is for ${wanted.map(formatPlatform).join(', ')}, the node is ${own}`];
    },
    explain: (count) => `unsupported platform on ${nodes(count)}`,
  };
};
