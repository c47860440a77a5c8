// Original file: proto/channel.proto

import type { AlertChannelInput as _swarm_v1_AlertChannelInput, AlertChannel as _swarm_v1_AlertChannel } from '../../swarm/v1/AlertChannel.js';

export interface AddAlertChannelResponseInput {
  'channel'?: (_swarm_v1_AlertChannelInput | null);
  'signing_secret'?: (string);
}

export interface AddAlertChannelResponse {
  'channel': (_swarm_v1_AlertChannel | null);
  'signing_secret': (string);
}
