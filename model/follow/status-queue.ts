/** Whether the statuses of a followed stack's commits arrive at the git server, for the command and the web UI. */
import type { StackFollow } from '../../proto/types.js';

/** Has the branch, since the swarms for staging and production may deploy one commit under one stack name. */
export const formatStatusName = ({ id, spec }: Pick<StackFollow, 'id' | 'spec'>): string =>
  `swarm/${id}@${spec.branch}`;

/** Returns text that continues "Commit statuses:". */
export function describeStatusQueue(follow: StackFollow): string {
  const { has_token: hasToken, status_queue: queue } = follow;
  if (!hasToken) return 'none are posted without a token';
  const last = queue?.statuses.at(-1);
  if (!queue || !last) return 'none yet';
  if (last.failure !== '')
    return `${last.due_at === '' ? 'not posted' : 'not posted yet, and tried again'}: ${last.failure}`;
  const place = queue.provider && ` to ${queue.provider}`;
  return `${last.due_at === '' ? 'posted' : 'being posted'}${place} as ${formatStatusName(follow)}`;
}
