/**
 * Recognizes and describes partial backup sets: those that lack a volume, since it could not be backed up, or written
 * data that the stack has neither included nor excluded. Pure.
 */
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import type { BackupSet } from '../../proto/types.js';
import { truncateToSecond } from '../volume/spans.js';

type SetContents = Pick<BackupSet, 'missing_volumes'> & Partial<Pick<BackupSet, 'uncovered'>>;

/** Whether a later set may have more. Only such a set cannot be the last good one. */
export const lacksVolumes = ({ missing_volumes }: SetContents): boolean => missing_volumes.length > 0;

const listGaps = ({ missing_volumes, uncovered = [] }: SetContents) => [...missing_volumes, ...uncovered];

export const isPartialSet = (set: SetContents): boolean => listGaps(set).length > 0;

export const listMissingNames = (set: SetContents): string[] => listGaps(set).map(({ id }) => id);

export const formatMissingVolume = ({ id, label }: BackupSet['missing_volumes'][number]): string => label || id;

export const formatMissingVolumes = (set: SetContents): string =>
  formatShortList(listGaps(set).map(formatMissingVolume));

/** Returns one sentence for each volume, which names it, and may quote the output of its dump. */
export const explainMissingVolumes = (set: SetContents): string[] => listGaps(set).map(({ reason }) => reason);

export const formatPartialSetAdvice = (stack: string): string =>
  `The other volumes are backed up. Remove the cause, and use "swarm stack backup ${shellQuote(stack)}"`;

/** Says for each volume that the set lacks what a restore does about it. */
export const describeMissingVolumes = ({ id, missing_volumes, uncovered }: BackupSet): string[] => [
  ...uncovered.map((data) => `the backup set ${id} lacks ${data.id}, which stays as it is, or starts empty`),
  ...missing_volumes.map(
    (volume) =>
      `the backup set ${id} lacks the volume ${formatMissingVolume(volume)}, ` +
      (volume.backup_time === ''
        ? 'which has no earlier backup either. It stays as it is, or starts empty'
        : `which gets its backup of ${truncateToSecond(volume.backup_time)} instead`),
  ),
];
