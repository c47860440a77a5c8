/**
 * Keys of timeline entries, and positions between them. Both sort as text. They consist of the epoch, the raft index,
 * and the entry's index within the commit. A restored backup reuses raft indexes, so each recovery begins a new epoch.
 */
import type { Cluster } from '../../../proto/types.js';
import { getTimelineEpoch } from '../../store/origin.js';

/** A position follows all keys of one commit, and precedes those of the next. */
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

/** Returns the key of a gap that begins at `position`. */
export const buildGapKey = (position: TimelinePosition): string => `${position}z`;

export const compareByKey = (a: { key: string }, b: { key: string }): number =>
  Number(a.key > b.key) - Number(a.key < b.key);
