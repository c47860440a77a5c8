import type { AlertChannel } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { compareNaturally } from '../../../lib/human.js';

/**
 * An alert channel (a destination for alerts, such as a webhook), with the number of messages that wait for delivery.
 */
export type ListedChannel = AlertChannel & { waiting: number };

export async function listChannels({ cluster }: App): Promise<ListedChannel[]> {
  const { channels, waiting } = await cluster.listAlertChannels({});
  return channels
    .map((channel) => ({ ...channel, waiting: waiting[channel.id] ?? 0 }))
    .sort((a, b) => compareNaturally(a.spec.name, b.spec.name));
}
