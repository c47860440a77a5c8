/** The migrations of the cluster's state, in the order in which they run. README.md says how to add one. */
import type { Migration } from './migration.js';
import { CLUSTER_DEFAULTS } from './steps/cluster.js';

export const MIGRATIONS: readonly Migration[] = [
  // 0.25.0, at once

  // 0.25.0, at level 24
  CLUSTER_DEFAULTS,
];
