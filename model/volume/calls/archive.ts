/**
 * Calls from a manager to a node that archive a database's WAL in a backup target. A receiver service streams WAL
 * segments into a spool volume, which is stored as restic snapshots, called parts. A chain is one unbroken history of
 * the database. A fingerprint is a checksum of the WAL up to a position, and proves that two copies have the same
 * history.
 */
import type { RepositoryName } from '../repository.js';
import type { ContainerExecRequest, PooledRequest, ResticRepository } from './backup.js';

/** A snapshot with WAL segments of one chain. Segment names sort in the order in which the segments were written. */
export interface ArchivePart {
  snapshot: string;
  /** RFC 3339. */
  time: string;
  chain: string;
  /** The name of the first segment. */
  first: string;
  /** The name of the last segment, which may be incomplete. */
  last: string;
  /** This part and the earlier ones contain at least all commits up to this time (RFC 3339). Empty if unknown. */
  until: string;
  /** A replay up to this part must reach this WAL position. Empty if unknown. */
  position: string;
  /** The fingerprint of a position near the end of the part. Empty if unknown. */
  fingerprint: string;
}

/**
 * In each request, `repository` is the WAL's repository, which is separate from that of the volume's backups. A
 * `PooledRequest` may reuse the restic container of an earlier call.
 */
export interface ArchiveCalls {
  /**
   * Runs a short command, such as a query that the archiving needs, in the database's task. `output` is the end of
   * stdout, or of stderr after a failure. The node prolongs `timeoutMs` while its host has no idle CPU.
   */
  'archive-command': {
    request: ContainerExecRequest & { input: string; timeoutMs?: number };
    result: { code: number; output: string };
  };
  /** Returns the fingerprint of all WAL that a receiver has got from a database that has exited, or "". */
  'archive-fingerprint': {
    /** `image` is the restic image of the backup target. */
    request: { archive: RepositoryName; image: string; spool: string; chain: string };
    result: { fingerprint: string };
  };
  /**
   * Stores the contents of the spool volume, as one part for each chain. Then deletes all chains except `chain` from
   * the volume.
   * - `next`: the segment at which the receiver continues `chain`, or "" if it has not begun.
   * - `lacksArchived`: the target has WAL of `chain` that the volume lacks, so nothing of that chain was stored.
   */
  'archive-ship': {
    request: {
      repository: ResticRepository;
      create: boolean;
      /** The name of the spool volume in the engine. */
      spool: string;
      /** Empty if the receiver is gone. The spool volume is then removed. */
      chain: string;
      /** As in ArchivePart. Empty means unchanged since the last call. */
      until: string;
      position?: string;
      /** Becomes a tag of the part, if the part's WAL matches it. */
      fingerprint?: string;
      /**
       * When the volume has more segments than this, all but the last are deleted from it. Until then, each part
       * repeats them.
       */
      segmentsMax?: number;
    };
    result: { next: string; lacksArchived?: true };
  };
  /** Returns the parts, oldest first. A missing repository has no parts. */
  'archive-list': { request: PooledRequest & { repository: ResticRepository }; result: { parts: ArchivePart[] } };
  /** Removes parts, and frees their space. */
  'archive-forget': { request: PooledRequest & { repository: ResticRepository; snapshots: string[] }; result: object };
}
