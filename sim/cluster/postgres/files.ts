/** What PostgreSQL and its WAL receiver keep in volumes. Nothing changes in place, so a copy needs no cloning. */
import type { Segments, WalRecord } from './wal.js';

export const POSTGRES_IMAGE = 'postgres:17';
/** The same program, under a name that the product does not know. */
export const CUSTOM_POSTGRES_IMAGE = 'acme/database:1';
export const PGDATA = '/var/lib/postgresql/data';

export interface DataFolder {
  /** The system identifier, which initdb draws. */
  readonly system: string;
  readonly timeline: number;
  readonly head: WalRecord;
  /** The first segment that pg_wal still has. */
  readonly oldest: number;
  /** `synchronous_standby_names`. */
  readonly setting: string;
  /** The first segment that each replication slot needs. The slot is lost once that is before `oldest`. */
  readonly slots: Readonly<Record<string, number>>;
  /** The content of the clone's file, or "". */
  readonly clone: string;
  /** It has `standby.signal`. */
  readonly isStandby: boolean;
}

/** The folder of one chain in a receiver's volume. */
export interface ChainFolder {
  readonly timeline: number;
  /** The segment at which the receiver begins. */
  readonly from: number;
  readonly segments: Segments;
  /** What the last shipment has noted. */
  readonly received: { until: string; position: string };
}

/** By the ids of the chains. */
export type Spool = Readonly<Record<string, ChainFolder>>;
