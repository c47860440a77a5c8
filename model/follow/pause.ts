/** The words for a pause of a followed branch. */
import type { FollowPause } from '../../proto/types.js';

const PAUSE_CAUSES: Readonly<Record<FollowPause['cause'], string>> = {
  request: '',
  rollback: ' after a rollback',
  restore: ' after a restore',
  stop: ' after a stop',
  edit: ' after an edit',
  removal: ' after the removal of the stack',
  recovery: ' after a recovery of the managers',
};

/** Returns text such as "paused after a rollback by ana". */
export const describeFollowPause = ({ cause, author }: Pick<FollowPause, 'cause' | 'author'>): string =>
  `paused${PAUSE_CAUSES[cause]}${author && ` by ${author}`}`;
