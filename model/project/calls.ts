/** What managers ask a node about the volumes that hold folders of a project. */
import type { MergeConflict } from '../../proto/gen/swarm/v1/MergeConflict.js';
import type { ProjectVolume } from '../../proto/gen/swarm/v1/ProjectVolume.js';
import type { MergeStep } from './merge.js';

/** What a project has put into a volume that moves or is backed up: see `SeedRecord`. */
export interface MovedSeed {
  digest: string;
  manifest: string;
  isSettled: boolean;
  /** Older nodes have neither of these. */
  taskPaths?: string[];
  pending?: MergeStep[];
}

export interface ProjectCalls {
  /** Returns those of the volumes that exist. */
  'project-volumes': { request: { names: string[] }; result: { volumes: ProjectVolume[] } };
  /** Returns what a merge of this manifest would leave out or delete. Changes nothing. */
  'project-merge-preview': {
    request: { name: string; manifest: string; isFirst?: boolean };
    result: { conflicts: MergeConflict[]; deletions?: string[] };
  };
}
