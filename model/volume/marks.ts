/**
 * The leader chooses it, and the node keeps it beside the files. Removing the volume also removes the mark, so a volume
 * that was deleted and created again is not mistaken for the one with the data.
 */
import type { VolumeFinding } from './calls/survey.js';

/** What the managers expect a node to have under a volume's name. */
export interface ExpectedVolume {
  /** The volume has data on this node. */
  mustExist?: boolean;
  /** Empty if the managers know no mark. */
  mark?: string | undefined;
}

/**
 * Whether the node's volume is the copy with this mark. If there is no mark to compare, any volume with the name
 * matches. `found` is what the node reports, and is undefined if it has no such volume.
 */
export const isSameCopy = (found: Pick<VolumeFinding, 'mark'> | undefined, mark = ''): boolean =>
  found !== undefined && (mark === '' || found.mark === undefined || found.mark === mark);

const EPOCH = /\.epoch-(\d{1,15})$/;

/**
 * Returns the epoch at the end of a mark, or 0. A database with a standby gets a higher epoch with each new primary. So
 * of two copies, the one with the higher epoch has replaced the other.
 */
export const parseMarkEpoch = (mark = ''): number => Number(EPOCH.exec(mark)?.[1] ?? 0);

export const withEpoch = (mark: string, epoch: number): string =>
  mark.replace(EPOCH, '') + (epoch === 0 ? '' : `.epoch-${epoch}`);
