/**
 * Builds the messages that are sent to alert channels, such as Slack or e-mail. A notice is an alert message as the
 * store keeps it.
 */
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import type { Notice } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import type { ChannelMessage } from './types.js';

const getClusterId = (view: StoreView): string => view.cluster()?.id ?? '';

export const toChannelMessage = (view: StoreView, notice: Notice): ChannelMessage => ({
  ...notice,
  swarm: getClusterId(view),
});

/**
 * Builds the message that tests a channel. It is also sent as the periodic ping to a dead man's switch (an external
 * monitor that alerts when the pings stop), which ignores the content.
 */
export const buildTestMessage = (view: StoreView, id: string, now: Millis): ChannelMessage => ({
  id,
  kind: 'test',
  swarm: getClusterId(view),
  incident_id: id,
  rule: 'test',
  severity: 'warning',
  labels: {},
  since: formatRfc3339(now),
  title: 'Test message from your swarm',
  text: 'This is a test. Your swarm will send one message here when something breaks, and one when it is over.',
});

export const toSingleLine = (text: string): string => text.replace(/[\s\p{Cc}]+/gu, ' ').trim();
