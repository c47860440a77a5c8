/**
 * A mark is a random id that tells one copy of a volume from any other volume of its name. The leader chooses it, and
 * the node keeps it beside the files. Whoever removes the volume removes the mark too.
 */
import type { VolumeFinding } from './calls/survey.js';

/** What the managers expect a node to have under a volume's name. */
export interface Expected {
  /** The volume has data on this node. */
  mustExist?: boolean;
  /** "": they know none. */
  mark?: string | undefined;
}

/** Whether the node's volume is the copy with this mark. Without a mark to compare, any volume of the name is. */
export const isSameCopy = (found: Pick<VolumeFinding, 'mark'> | undefined, mark = ''): boolean =>
  found !== undefined && (mark === '' || found.mark === undefined || found.mark === mark);

const EPOCH = /\.epoch-(\d{1,15})$/;

/** A database with a standby numbers its primaries. Of two copies, that with the higher epoch has replaced the other. */
export const epochOf = (mark = ''): number => Number(EPOCH.exec(mark)?.[1] ?? 0);

export const withEpoch = (mark: string, epoch: number): string =>
  mark.replace(EPOCH, '') + (epoch === 0 ? '' : `.epoch-${epoch}`);
