import { formatShortList } from '../../lib/short-list.js';
import type { AlertChannel } from '../../proto/types.js';

/**
 * Returns the state of an alert channel (a receiver of alerts, such as a webhook). `stopped`: the channel gets no
 * messages until a test succeeds.
 */
export function getChannelState({ stopped, failure }: AlertChannel['status']): 'ok' | 'failing' | 'stopped' {
  if (stopped) return 'stopped';
  return failure === '' ? 'ok' : 'failing';
}

/** Returns "alerts", or text such as "the deploys of shop, blog". */
export const describeChannelMessages = ({
  deploy_stacks: stacks,
}: Pick<AlertChannel['spec'], 'deploy_stacks'>): string =>
  stacks.length === 0 ? 'alerts' : `the deploys of ${formatShortList(stacks)}`;
