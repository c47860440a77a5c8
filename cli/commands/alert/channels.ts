import { limits } from '../../../lib/limits.js';
import { makeAlertChannel } from '../../../proto/alert-objects.js';
import type { AlertChannel } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { unary } from '../../call.js';
import { naturalOrder } from '../../../lib/human.js';

/** For calls in which a manager sends a test message. */
export const WITH_TEST = {
  timeoutMs: 3 * limits.channel_attempt_ms,
  notice: 'Waiting for the receiver to take the test message.',
  shownBy: 'swarm alert ls',
};

export type ListedChannel = AlertChannel & { waiting: number };

export async function listChannels({ control }: App): Promise<ListedChannel[]> {
  const { channels, waiting } = await unary(control, 'ListAlertChannels', {});
  return channels
    .map((channel) => ({ ...makeAlertChannel(channel), waiting: waiting[channel.id] ?? 0 }))
    .sort((a, b) => naturalOrder(a.spec.name, b.spec.name));
}
