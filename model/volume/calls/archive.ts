/** The calls that take the log of a database to a target. docs/internals/volumes.md explains the words. */
import type { ContainerCommand, Repository } from './backup.js';

/** A snapshot with segments of one chain. Their names sort in the order in which they were written. */
export interface ArchivePart {
  snapshot: string;
  /** RFC 3339. */
  time: string;
  chain: string;
  first: string;
  /** It may be open. */
  last: string;
  /** RFC 3339: with the parts before it, it has at least all that was committed up to then. "": unknown. */
  until: string;
}

/** In each request, `repository` is that of the log: see `archiveOf`. */
export interface ArchiveCalls {
  /** Runs a short command of the method in the database's task, and returns the end of its output. */
  'archive-command': { request: ContainerCommand & { input: string }; result: { output: string } };
  /**
   * Stores what the receiver's volume has, as one part for each chain. Then it frees space there: other chains than
   * `chain` go whole. `next`: the first segment of `chain` that is not stored whole, or "" if the volume has none.
   */
  'archive-ship': {
    request: {
      repository: Repository;
      create: boolean;
      volume: string;
      chain: string;
      until: string;
      /** Another receiver has taken over, and gets the open segment of `chain` itself. The volume is removed. */
      isLeft?: boolean;
    };
    result: { next: string };
  };
  /** Oldest first. A repository that is missing has none. */
  'archive-list': { request: { repository: Repository }; result: { parts: ArchivePart[] } };
  /** Removes parts, and frees their space. */
  'archive-forget': { request: { repository: Repository; snapshots: string[] }; result: object };
}
