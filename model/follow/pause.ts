/** Tells users of a pause of a followed branch. */
import type { FollowPause, StackFollow } from '../../proto/types.js';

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

/**
 * Call this before a change, and its result afterwards. That returns a sentence for each stack whose deploys the
 * managers have paused in between. So no client needs to know which changes pause them.
 */
export function watchForPauses(fetchFollows: () => Promise<StackFollow[]>): () => Promise<string[]> {
  // The change itself reports a swarm that does not answer, and `status` shows the pause.
  const fetchOrNone = (): Promise<StackFollow[]> => fetchFollows().catch(() => []);
  const fetchingBefore = fetchOrNone();
  return async () => {
    const before = await fetchingBefore;
    if (before.length === 0) return [];
    return (await fetchOrNone()).flatMap(({ id, spec, pause }) => {
      const old = before.find((follow) => follow.id === id);
      const isNews = old && pause && (!old.pause || (old.pause.cause === 'stop' && pause.cause !== 'stop'));
      return isNews ? describeNewPause(id, spec.branch, pause) : [];
    });
  };
}

function describeNewPause(stack: string, branch: string, { cause }: FollowPause): string {
  const until = cause === 'stop' ? 'its stopped services are started, or you run' : 'you run';
  return `stack ${stack} now deploys no commits of branch ${branch}, until ${until} "swarm stack follow ${stack} --resume"`;
}
