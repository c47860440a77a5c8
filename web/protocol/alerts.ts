/**
 * The web UI's data about alert rules and alert channels (the URLs that alerts are sent to). Current problems and
 * silences (periods in which alerts are muted) are part of the cluster summary in picture.ts.
 */
import type { DescribedRule } from '../../model/health/described-rule.js';
import type { AlertChannelSpec } from '../../proto/gen/swarm/v1/AlertChannelSpec.js';
import type { CallSignature, EmptyRequest } from './messages.js';

export type AlertReceiverKind = AlertChannelSpec['kind'];

/** Contains no part of the channel's URL, whatever the user's role. */
export interface AlertChannelSummary {
  name: string;
  kind: AlertReceiverKind;
  /** The stacks whose deploys it gets in place of alerts. */
  deployStacks: string[];
  /** `stopped`: the channel gets no messages until a test succeeds. */
  state: 'ok' | 'failing' | 'stopped';
  deliveredAt: string;
  /** Why the last delivery failed, and since when deliveries have been failing. */
  failure: string;
  failingSince: string;
  /** The numbers of messages that are queued, and that were lost. */
  waiting: number;
  lost: number;
}

export interface AlertRules {
  rules: DescribedRule[];
  /** How long a problem must be gone before its alert is resolved, such as "2 minutes". */
  calm: string;
}

export interface AlertCalls {
  'alerts.channels': CallSignature<EmptyRequest, AlertChannelSummary[]>;
  'alerts.rules': CallSignature<EmptyRequest, AlertRules>;
}
