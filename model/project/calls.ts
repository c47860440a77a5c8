/**
 * Calls from a manager to a node about project volumes: the volumes into which a deploy merges the folders of a stack's
 * project directory.
 */
import type { MergeConflict } from '../../proto/gen/swarm/v1/MergeConflict.js';
import type { ProjectVolume } from '../../proto/gen/swarm/v1/ProjectVolume.js';
import type { MergeStep } from './merge.js';

/**
 * The record of what the project has put into a volume (see `SeedRecord`). It accompanies the volume in a move or a
 * backup.
 */
export interface MovedSeed {
  digest: string;
  manifest: string;
  isSettled: boolean;
  /** Older nodes send neither this field nor `pending`. */
  taskPaths?: string[];
  pending?: MergeStep[];
}

export interface ProjectCalls {
  /** Returns those volumes in `names` that exist. */
  'project-volumes': { request: { names: string[] }; result: { volumes: ProjectVolume[] } };
  /** Returns what a merge of this manifest would skip because of conflicts, or delete. Changes nothing. */
  'project-merge-preview': {
    request: { name: string; manifest: string; isFirst?: boolean };
    result: { conflicts: MergeConflict[]; deletions?: string[] };
  };
}
