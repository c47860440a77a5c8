/**
 * Keys of timeline entries, and positions between them. Both sort as text. They consist of the epoch, the raft index,
 * and the entry's index within the commit. A restored backup reuses raft indexes, so each recovery begins a new epoch.
 */
import type { Cluster } from '../../../proto/types.js';
import { epochOf } from '../../store/origin.js';

/** A position follows all keys of one commit, and precedes those of the next. */
export type Position = string;

const hex = (value: number, digits: number): string => value.toString(16).padStart(digits, '0');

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
