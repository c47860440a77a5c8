/**
 * The queue of notices (stored alert messages) for each alert channel, and the changes to the cluster store after an
 * attempt to send one. A notice lists the channels that have yet to get it. It reports an incident as `firing`, or as
 * `resolved` (the all-clear). A channel is `stopped` once its receiver has answered that the URL is `gone` for good.
 *
 * Some kinds of channels get `periodic` messages. A `ping` channel gets only a heartbeat, and no notices. A `repeat`
 * channel gets its open alerts again and again, and keeps them in `status.firing`. Pure.
 */
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { AlertChannel, Notice } from '../../../proto/types.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { CHANNEL_KINDS } from './kinds/table.js';
import type { DeliveryResult } from './types.js';

type Status = AlertChannel['status'];

export const acceptsNotices = ({ spec, status }: AlertChannel): boolean =>
  !status.stopped && CHANNEL_KINDS[spec.kind].periodic !== 'ping';

/** A channel for deploys gets only those. */
export const acceptsAlerts = (channel: AlertChannel): boolean =>
  acceptsNotices(channel) && channel.spec.deploy_stacks.length === 0;

/**
 * Returns the channel's queue, oldest first. It uses the order in which the notices were stored, not their timestamps,
 * since the clocks of two leaders may disagree.
 */
export const listQueuedNotices = (view: StoreView, channelId: string): Notice[] =>
  [...view.notices.values()].filter(({ channel_ids }) => channel_ids.includes(channelId));

export function findNextNotice(view: StoreView, channel: AlertChannel): Notice | undefined {
  const { firing } = channel.status;
  const [notice] = listQueuedNotices(view, channel.id);
  if (!notice) {
    // The channel may still repeat an alert whose incident is gone, because the all-clear was silenced or dropped. Send
    // an all-clear for it.
    const stale = firing.find(({ incident_id }) => !view.incidents.get(incident_id)) as Notice | undefined;
    return stale && { ...stale, kind: 'resolved' };
  }
  // The receiver of a `repeat` channel identifies an alert by these fields, so they stay as they were first sent.
  const { rule, severity, labels } = firing.find(({ incident_id }) => incident_id === notice.incident_id) ?? notice;
  return { ...notice, rule, severity, labels };
}

/**
 * Returns the writes after an attempt to send. `lost` counts the notices that the channel will never get. Returns no
 * change if nothing is new, so that a channel that stays down causes no writes.
 */
export function planAttemptResult(
  view: StoreView,
  channelId: string,
  { outcome, notice, now }: { outcome: DeliveryResult; notice?: Notice | undefined; now: Millis },
): StoreChange[] {
  const channel = view.alertChannels.get(channelId);
  if (!channel) return [];
  const status = computeChannelStatus(channel.status, outcome, now);
  if (!notice || outcome.result === 'failed') return planStatusUpdate(channel, status);
  const isSent = outcome.result === 'sent';
  const firing = status.firing.filter(({ incident_id }) => incident_id !== notice.incident_id);
  if (isSent && notice.kind === 'firing' && CHANNEL_KINDS[channel.spec.kind].periodic === 'repeat')
    firing.push({ ...notice, channel_ids: [] });
  const counters = isSent ? { delivered_at: formatRfc3339(now) } : { lost: status.lost + 1 };
  const stored = view.notices.get(notice.id);
  return [
    ...planStatusUpdate(channel, { ...status, ...counters, firing: firing.slice(-limits.channel_queue_max) }),
    ...(stored ? removeChannelsFromNotice(stored, (id) => id === channelId) : []),
  ];
}

export function computeChannelStatus(status: Status, outcome: DeliveryResult, now: Millis): Status {
  if (outcome.result === 'sent') return { ...status, failure: '', failing_since: '', stopped: false };
  const stopped = status.stopped || outcome.result === 'gone';
  return { ...status, failure: outcome.why, failing_since: status.failing_since || formatRfc3339(now), stopped };
}

export const planStatusUpdate = (channel: AlertChannel, status: Status): StoreChange[] =>
  isSameMessage(channel.status, status)
    ? []
    : [{ action: 'update', kind: 'alert_channel', object: { ...channel, status } }];

/**
 * Drops the notices that are too old or exceed the queue's limit, and those for a channel that is removed or accepts no
 * notices.
 */
export function planNoticeSweep(view: StoreView, now: Millis): StoreChange[] {
  const changes: StoreChange[] = [];
  const keptByChannel = new Map<string, Set<Notice>>();
  for (const channel of view.alertChannels.values()) {
    if (CHANNEL_KINDS[channel.spec.kind].periodic === 'ping') continue;
    const queue = listQueuedNotices(view, channel.id);
    const fresh = channel.status.stopped ? [] : queue.filter((notice) => getNoticeExpiry(notice) > now);
    const keep = new Set(fresh.slice(-limits.channel_queue_max));
    keptByChannel.set(channel.id, keep);
    changes.push(
      ...planStatusUpdate(channel, { ...channel.status, lost: channel.status.lost + queue.length - keep.size }),
    );
  }
  for (const notice of view.notices.values())
    changes.push(...removeChannelsFromNotice(notice, (id) => !keptByChannel.get(id)?.has(notice)));
  return changes;
}

export const getNoticeExpiry = ({ created_at }: Notice): Millis => parseTime(created_at) + limits.notice_age_ms_max;

function removeChannelsFromNotice(notice: Notice, isDone: (channelId: string) => boolean): StoreChange[] {
  const remaining = notice.channel_ids.filter((id) => !isDone(id));
  if (remaining.length === 0) return [{ action: 'remove', kind: 'notice', object: notice }];
  if (remaining.length === notice.channel_ids.length) return [];
  return [{ action: 'update', kind: 'notice', object: { ...notice, channel_ids: remaining } }];
}
