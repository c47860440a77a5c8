/**
 * Handles the web UI's calls for alert rules and alert channels (the URLs that alerts are sent to). `calm` is how long
 * a problem must be gone before its alert is resolved. A live query is a call that the server answers again when its
 * result changes, and 'view' is the user role that it needs.
 */
import { formatSpan } from '../../lib/format.js';
import { compareNaturally } from '../../lib/human.js';
import { describeRules } from '../../model/health/catalog.js';
import { getChannelState } from '../../model/health/channel-state.js';
import { computeAlertTimes } from '../../model/health/times.js';
import { makeAlertChannel } from '../../proto/alert-objects.js';
import type { AlertCalls, AlertChannelSummary } from '../protocol/alerts.js';
import type { WebUiCallContext } from './context.js';
import { defineLiveQuery, emptySchema, type CallHandlerMap } from './call-handler.js';

/**
 * A fixed polling interval, since the server's cached cluster state (the mirror) contains neither channels nor
 * settings.
 */
const REFRESH_INTERVAL = { minMs: 1_000, maxMs: 1_000 };

/** `waiting` counts a channel's messages that are not delivered yet, and `lost` those that were given up. */
export async function listChannels({ cluster, call }: WebUiCallContext): Promise<AlertChannelSummary[]> {
  const { channels, waiting } = await cluster.listAlertChannels({}, call);
  return channels
    .map(makeAlertChannel)
    .map(({ id, spec, status }) => ({
      name: spec.name,
      kind: spec.kind,
      deployStacks: spec.deploy_stacks,
      state: getChannelState(status),
      deliveredAt: status.delivered_at,
      failure: status.failure,
      failingSince: status.failing_since,
      waiting: waiting[id] ?? 0,
      lost: status.lost,
    }))
    .sort((a, b) => compareNaturally(a.name, b.name));
}

export const alertHandlers: CallHandlerMap<AlertCalls> = {
  'alerts.channels': defineLiveQuery('view', emptySchema, (_, context) => listChannels(context), REFRESH_INTERVAL),
  'alerts.rules': defineLiveQuery(
    'view',
    emptySchema,
    async (_, { cluster, call }) => {
      const times = computeAlertTimes(await cluster.getCluster({}, call));
      return { rules: describeRules(times), calm: formatSpan(times.resolveAfter) };
    },
    { minMs: 10_000, maxMs: 10_000 },
  ),
};
