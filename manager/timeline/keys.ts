/**
 * Keys of entries, and positions between them. Both sort as text. They consist of the epoch, the raft index, and the
 * place within the commit. A restored backup uses indexes again, so each recovery begins a new epoch.
 */
import { parseTime, rfc3339, type Millis } from '../../lib/clock.js';
import type { Cluster } from '../../proto/types.js';
import { keepsOrigins } from '../store/origin.js';
import type { StoreChange, StoreView } from '../store/types.js';

/** It follows all keys of one commit, and precedes those of the next. */
export type Position = string;

const hex = (value: number, digits: number): string => value.toString(16).padStart(digits, '0');

const epochOf = (cluster: Cluster | undefined): Millis => (cluster?.recovered_at ? parseTime(cluster.recovered_at) : 0);

/** Returns the write of a recovery. The epoch rises even if the clock is wrong. */
export function newEpoch(view: StoreView, now: Millis): (StoreChange & { kind: 'cluster' })[] {
  const cluster = view.cluster();
  if (!cluster || !keepsOrigins(view)) return [];
  const recovered_at = rfc3339(Math.max(now, epochOf(cluster) + 1));
  return [{ action: 'update', kind: 'cluster', object: { ...cluster, recovered_at } }];
}

export const positionAfter = (index: number, cluster: Cluster | undefined): Position =>
  `${hex(epochOf(cluster), 11)}-${hex(index, 12)}-z`;

export const BEGINNING: Position = positionAfter(0, undefined);

/** Returns the key of an entry in the commit that ends at `position`. */
export const keyAt = (position: Position, place: number): string => position.slice(0, -1) + hex(place, 4);

/** Returns the position after the commit of an entry. */
export const positionOf = (key: string): Position => `${key.slice(0, key.lastIndexOf('-'))}-z`;

/** Returns the key of a gap that begins at `position`. */
export const keyOfGap = (position: Position): string => `${position}z`;

export const byKey = (a: { key: string }, b: { key: string }): number => Number(a.key > b.key) - Number(a.key < b.key);
