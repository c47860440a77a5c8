/** The calls that take the log of a database to a target. docs/internals/volumes.md explains the words. */
import type { RepositoryName } from '../repository.js';
import type { ContainerCommand, Pooled, Repository } from './backup.js';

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
  /** A replay of these parts must reach this WAL position. Versions below VERIFIED_LEVEL record none. */
  position?: string;
  /** Of a place near its end: see wal.ts. */
  fingerprint?: string;
}

/** In each request, `repository` is that of the log: see `archiveOf`. */
export interface ArchiveCalls {
  /** Runs a short command of the method in the database's task. `output`: its end, or after a failure that of the errors. */
  'archive-command': { request: ContainerCommand & { input: string }; result: { code: number; output: string } };
  /** Returns the fingerprint of all that a receiver has got from a database that has ended, or "". */
  'archive-fingerprint': {
    /** `image`: that of the target. */
    request: { archive: RepositoryName; image: string; spool: string; chain: string };
    result: { fingerprint: string };
  };
  /**
   * Stores what the receiver's volume has, as one part for each chain. Other chains than `chain` then leave the volume.
   * `next`: the segment at which the receiver continues `chain`, or "" if it has not begun. `lacksArchived`: the
   * target has WAL of `chain` that the volume lacks, so nothing of it was stored.
   */
  'archive-ship': {
    request: {
      repository: Repository;
      create: boolean;
      /** Its name in the engine. */
      spool: string;
      /** "": the receiver is gone. Then the volume is removed. */
      chain: string;
      /** As in ArchivePart. "": as at the last call. */
      until: string;
      position?: string;
      /** A part gets it as a tag if it has these bytes. */
      fingerprint?: string;
      /** With more segments than these, all but the last leave the volume. Until then, each part repeats them. */
      segmentsMax?: number;
    };
    result: { next: string; lacksArchived?: true };
  };
  /** Oldest first. A repository that is missing has none. */
  'archive-list': { request: Pooled & { repository: Repository }; result: { parts: ArchivePart[] } };
  /** Removes parts, and frees their space. */
  'archive-forget': { request: Pooled & { repository: Repository; snapshots: string[] }; result: object };
}
