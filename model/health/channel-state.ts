import type { AlertChannel } from '../../proto/types.js';

/**
 * Returns the state of an alert channel (a receiver of alerts, such as a webhook). `stopped`: the channel gets no
 * messages until a test succeeds.
 */
export function getChannelState({ stopped, failure }: AlertChannel['status']): 'ok' | 'failing' | 'stopped' {
  if (stopped) return 'stopped';
  return failure === '' ? 'ok' : 'failing';
}
