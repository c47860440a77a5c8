/**
 * The queue of notices (stored alert messages) for each channel, and the store changes after an attempt to send one. A
 * notice lists the channels that have yet to get it. Pure.
 */
import { parseTime, rfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { sameMessage } from '../../../proto/objects.js';
import type { AlertChannel, Notice } from '../../../proto/types.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { KINDS } from './kinds/table.js';
import type { Outcome } from './types.js';

type Status = AlertChannel['status'];

export const takesMessages = ({ spec, status }: AlertChannel): boolean =>
  !status.stopped && KINDS[spec.kind].regularly !== 'ping';

/**
 * Returns the oldest first. The order is that of the table, not of the timestamps, since the clocks of two leaders may
 * disagree.
 */
export const queueOf = (view: StoreView, channelId: string): Notice[] =>
  [...view.notices.values()].filter(({ channel_ids }) => channel_ids.includes(channelId));

export function nextNotice(view: StoreView, channel: AlertChannel): Notice | undefined {
  const { firing } = channel.status;
  const [notice] = queueOf(view, channel.id);
  if (!notice) {
    // Resolves a firing alert whose incident is gone, and whose all-clear was silenced or dropped.
    const over = firing.find(({ incident_id }) => !view.incidents.get(incident_id)) as Notice | undefined;
    return over && { ...over, kind: 'resolved' };
  }
  // A receiver of repeats identifies an alert by these fields, so they stay as they were first sent.
  const { rule, severity, labels } = firing.find(({ incident_id }) => incident_id === notice.incident_id) ?? notice;
  return { ...notice, rule, severity, labels };
}

/** Returns no change if nothing is new, so that a channel that stays down causes no writes. */
export function afterAttempt(
  view: StoreView,
  channelId: string,
  { outcome, notice, now }: { outcome: Outcome; notice?: Notice | undefined; now: Millis },
): StoreChange[] {
  const channel = view.alertChannels.get(channelId);
  if (!channel) return [];
  const status = statusAfter(channel.status, outcome, now);
  if (!notice || outcome.result === 'failed') return withStatus(channel, status);
  const isSent = outcome.result === 'sent';
  const firing = status.firing.filter(({ incident_id }) => incident_id !== notice.incident_id);
  if (isSent && notice.kind === 'firing' && KINDS[channel.spec.kind].regularly === 'repeat')
    firing.push({ ...notice, channel_ids: [] });
  const counted = isSent ? { delivered_at: rfc3339(now) } : { lost: status.lost + 1 };
  const stored = view.notices.get(notice.id);
  return [
    ...withStatus(channel, { ...status, ...counted, firing: firing.slice(-limits.channel_queue_max) }),
    ...(stored ? without(stored, (id) => id === channelId) : []),
  ];
}

export function statusAfter(status: Status, outcome: Outcome, now: Millis): Status {
  if (outcome.result === 'sent') return { ...status, failure: '', failing_since: '', stopped: false };
  const stopped = status.stopped || outcome.result === 'gone';
  return { ...status, failure: outcome.why, failing_since: status.failing_since || rfc3339(now), stopped };
}

export const withStatus = (channel: AlertChannel, status: Status): StoreChange[] =>
  sameMessage(channel.status, status)
    ? []
    : [{ action: 'update', kind: 'alert_channel', object: { ...channel, status } }];

/**
 * Drops the notices that are too old or exceed the queue's limit, and those for a channel that is removed or accepts no
 * notices.
 */
export function sweep(view: StoreView, now: Millis): StoreChange[] {
  const changes: StoreChange[] = [];
  const kept = new Map<string, Set<Notice>>();
  for (const channel of view.alertChannels.values()) {
    if (KINDS[channel.spec.kind].regularly === 'ping') continue;
    const queue = queueOf(view, channel.id);
    const fresh = channel.status.stopped ? [] : queue.filter((notice) => expiryOf(notice) > now);
    const keep = new Set(fresh.slice(-limits.channel_queue_max));
    kept.set(channel.id, keep);
    changes.push(...withStatus(channel, { ...channel.status, lost: channel.status.lost + queue.length - keep.size }));
  }
  for (const notice of view.notices.values()) changes.push(...without(notice, (id) => !kept.get(id)?.has(notice)));
  return changes;
}

export const expiryOf = ({ created_at }: Notice): Millis => parseTime(created_at) + limits.notice_age_ms_max;

function without(notice: Notice, isDone: (channelId: string) => boolean): StoreChange[] {
  const left = notice.channel_ids.filter((id) => !isDone(id));
  if (left.length === 0) return [{ action: 'remove', kind: 'notice', object: notice }];
  if (left.length === notice.channel_ids.length) return [];
  return [{ action: 'update', kind: 'notice', object: { ...notice, channel_ids: left } }];
}
