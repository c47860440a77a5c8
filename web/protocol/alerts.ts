/** Who gets alerts, and when. The problems and the silences are in the picture. */
import type { DescribedRule } from '../../model/health/catalog.js';
import type { AlertChannelSpec } from '../../proto/gen/swarm/v1/AlertChannelSpec.js';
import type { Call, Nothing } from './messages.js';

export type ChannelKind = AlertChannelSpec['kind'];

/** No role gets a part of its URL. */
export interface AlertChannelSummary {
  name: string;
  kind: ChannelKind;
  /** `stopped`: it gets no messages until a test succeeds. */
  state: 'ok' | 'failing' | 'stopped';
  deliveredAt: string;
  /** Why the last attempt has failed, and since when attempts fail. */
  failure: string;
  failingSince: string;
  /** Numbers of messages. */
  waiting: number;
  lost: number;
}

export interface AlertRules {
  rules: DescribedRule[];
  /** How long a problem must be gone before the all-clear, such as "2 minutes". */
  calm: string;
}

export interface AlertCalls {
  'alerts.channels': Call<Nothing, AlertChannelSummary[]>;
  'alerts.rules': Call<Nothing, AlertRules>;
}
