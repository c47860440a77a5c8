/**
 * The scheduler's filter that keeps a task away from nodes whose version is too old for it. Each version has a feature
 * level: a number that says which features it supports.
 */
import type { FeatureDetector } from '../../../../model/features/features.js';
import { getNodeLevel } from '../../objects/levels.js';
import { formatNodeCount, type PlacementFilter } from './filter.js';

/** Requires a node whose version supports every feature of the task. An older agent would run the task without them. */
export const createFeatureLevelFilter =
  (features: FeatureDetector): PlacementFilter =>
  (task) => {
    const usedFeatures = features.findUsedAbove(0, 'Task', task);
    const neededLevel = usedFeatures[0]?.level;
    if (neededLevel === undefined) return undefined;
    const formatFeaturesAbove = (level: number): string =>
      usedFeatures.flatMap((feature) => (feature.level > level ? feature.name : [])).join(', ');
    return {
      key: formatFeaturesAbove(0),
      dependsOnNodeOnly: true,
      fits: ({ node }) => getNodeLevel(node) >= neededLevel,
      listRejections: ({ node }) => [
        `its swarmd is too old for ${formatFeaturesAbove(getNodeLevel(node))}: it has feature level ${getNodeLevel(node)}, and needs level ${neededLevel}`,
      ],
      explain: (count) => `swarmd too old for ${formatFeaturesAbove(neededLevel - 1)} on ${formatNodeCount(count)}`,
    };
  };
