import { LAST_RELEASE } from '../../lib/version.js';

/**
 * Whether the node has last reported a version that is older than the last release. The managers refuse it until it is
 * upgraded, while its containers run on.
 */
export const isNodeTooOld = ({ description }: { description: { feature_level: number } | null }): boolean =>
  description !== null && description.feature_level < LAST_RELEASE.level;
