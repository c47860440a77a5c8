/** Handles the web UI's calls for alert channels and alert rules. */
import { formatSpan } from '../../lib/format.js';
import { naturalOrder } from '../../lib/human.js';
import { describeRules } from '../../model/health/catalog.js';
import { channelState } from '../../model/health/channel-state.js';
import { timesOf } from '../../model/health/times.js';
import { makeAlertChannel } from '../../proto/alert-objects.js';
import type { AlertCalls, AlertChannelSummary } from '../protocol/alerts.js';
import type { Context } from './context.js';
import { live, nothing, type Rows } from './row.js';

/**
 * A fixed polling interval, since the server's cached cluster state (the mirror) contains neither channels nor
 * settings.
 */
const PACE = { least: 1_000, most: 1_000 };

export async function listChannels({ cluster, call }: Context): Promise<AlertChannelSummary[]> {
  const { channels, waiting } = await cluster.listAlertChannels({}, call);
  return channels
    .map(makeAlertChannel)
    .map(({ id, spec, status }) => ({
      name: spec.name,
      kind: spec.kind,
      state: channelState(status),
      deliveredAt: status.delivered_at,
      failure: status.failure,
      failingSince: status.failing_since,
      waiting: waiting[id] ?? 0,
      lost: status.lost,
    }))
    .sort((a, b) => naturalOrder(a.name, b.name));
}

export const alertRows: Rows<AlertCalls> = {
  'alerts.channels': live('view', nothing, (_, context) => listChannels(context), PACE),
  'alerts.rules': live(
    'view',
    nothing,
    async (_, { cluster, call }) => {
      const times = timesOf(await cluster.getCluster({}, call));
      return { rules: describeRules(times), calm: formatSpan(times.calm) };
    },
    { least: 10_000, most: 10_000 },
  ),
};
