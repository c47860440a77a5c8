/**
 * Calls from a manager to a node about project volumes. A stack's "project" is the user's directory with its stack
 * files. When a service mounts a folder of it, a deploy uploads the folder and merges its files into a volume, in which
 * tasks may write too. A manifest is the list of such a folder's files, as JSON, and its digest identifies that version
 * of the files.
 */
import type { MergeConflict } from '../../proto/gen/swarm/v1/MergeConflict.js';
import type { ProjectVolume } from '../../proto/gen/swarm/v1/ProjectVolume.js';
import type { MergeStep } from './merge.js';

/**
 * A node's record of which files deploys have put ("seeded") into a volume, in the form in which it accompanies the
 * volume in a move or a backup.
 */
export interface MovedSeed {
  digest: string;
  manifest: string;
  /**
   * Whether the last merge had no conflicts. A conflict is a change that a merge skips, as when a task has changed the
   * same file.
   */
  isSettled: boolean;
  /**
   * `taskPaths` are the files that the project has too, but that a task wrote first. `pending` are the merge steps that
   * are not done yet, such as conflicts.
   */
  taskPaths?: string[];
  pending?: MergeStep[];
}

export interface ProjectCalls {
  /** Returns those volumes in `names` that exist. */
  'project-volumes': { request: { names: string[] }; result: { volumes: ProjectVolume[] } };
  /**
   * Returns what a merge of this manifest would skip because of conflicts, or delete. Changes nothing. `isFirst` says
   * that the managers have no earlier version of the folder, so a deletion could not be undone.
   */
  'project-merge-preview': {
    request: { name: string; manifest: string; isFirst?: boolean };
    result: { conflicts: MergeConflict[]; deletions?: string[] };
  };
}
