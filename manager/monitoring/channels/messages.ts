import { rfc3339, type Millis } from '../../../lib/clock.js';
import type { Notice } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import type { Message } from './types.js';

const swarmOf = (view: StoreView): string => view.cluster()?.id ?? '';

export const messageOfNotice = (view: StoreView, notice: Notice): Message => ({ ...notice, swarm: swarmOf(view) });

/** Also serves as the ping to a dead man's switch, which ignores the content. */
export const testMessage = (view: StoreView, id: string, now: Millis): Message => ({
  id,
  kind: 'test',
  swarm: swarmOf(view),
  incident_id: id,
  rule: 'test',
  severity: 'warning',
  labels: {},
  since: rfc3339(now),
  title: 'Test message from your swarm',
  text: 'This is a test. Your swarm will send one message here when something breaks, and one when it is over.',
});

export const oneLine = (text: string): string => text.replace(/[\s\p{Cc}]+/gu, ' ').trim();
