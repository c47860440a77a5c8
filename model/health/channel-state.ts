import type { AlertChannel } from '../../proto/types.js';

/** `stopped`: it gets no messages until a test succeeds. */
export function channelState({ stopped, failure }: AlertChannel['status']): 'ok' | 'failing' | 'stopped' {
  if (stopped) return 'stopped';
  return failure === '' ? 'ok' : 'failing';
}
