import type { DeploySources } from '../../proto/gen/swarm/v1/DeploySources.js';
import type { UnstoredValues } from '../../proto/gen/swarm/v1/UnstoredValues.js';
import type { ServiceSpec } from '../../proto/types.js';
import type { Question } from './question.js';

/** A user's change of services, as the rules for questions see it. A preview and the change itself give the same. */
export interface ChangeProposal {
  /**
   * `before` is the stored specification, or null for a new service. A service may be unchanged. In a preview, its new
   * secrets, configs and networks have no ids yet.
   */
  services: readonly { spec: ServiceSpec; before: ServiceSpec | null }[];
  /** The names of the services that are removed. */
  removed: readonly string[];
  unstored?: UnstoredValues | null | undefined;
  /** Whether its new services get `docker_semantics`. */
  hasDockerSemantics?: boolean;
  isRollback: boolean;
  skipsBackup: boolean;
  /** Set if the change is a deploy or a rollback of a stack. */
  deploy?: {
    stack: string;
    /** The names of its services that the file lacks, and that stay. */
    orphans?: readonly string[];
    /** Null if it has read no files. */
    sources: DeploySources | null;
  };
}

export type QuestionFinder = (proposal: ChangeProposal) => Promise<Question[]>;
