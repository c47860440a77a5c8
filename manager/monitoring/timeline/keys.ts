/**
 * Keys of the entries in the timeline, and positions between them. Both sort as text. A key is "EPOCH-RAFTINDEX-N" in
 * hexadecimal, where N numbers the entries of one commit. A restored backup reuses raft indexes, so each recovery of
 * the cluster raises the epoch.
 */
import type { Cluster } from '../../../proto/types.js';
import { getTimelineEpoch } from '../../store/origin.js';

/** A position follows all keys of one commit, and precedes those of the next: it has "z" in place of N. */
export type TimelinePosition = string;

const toHex = (value: number, digits: number): string => value.toString(16).padStart(digits, '0');

export const getPositionAfterCommit = (index: number, cluster: Cluster | undefined): TimelinePosition =>
  `${toHex(getTimelineEpoch(cluster), 11)}-${toHex(index, 12)}-z`;

export const TIMELINE_START: TimelinePosition = getPositionAfterCommit(0, undefined);

/** Returns the key of an entry in the commit that ends at `position`. */
export const buildEntryKey = (position: TimelinePosition, indexInCommit: number): string =>
  position.slice(0, -1) + toHex(indexInCommit, 4);

/** Returns the position after the commit of an entry. */
export const getPositionAfterKey = (key: string): TimelinePosition => `${key.slice(0, key.lastIndexOf('-'))}-z`;

/**
 * Returns the key of a gap marker: an entry which says that entries are missing after `position`. The added "z" sorts
 * it after that position.
 */
export const buildGapKey = (position: TimelinePosition): string => `${position}z`;

export const compareByKey = (a: { key: string }, b: { key: string }): number =>
  Number(a.key > b.key) - Number(a.key < b.key);
