// Original file: proto/channel.proto

import type { AlertChannelInput as _swarm_v1_AlertChannelInput, AlertChannel as _swarm_v1_AlertChannel } from '../../swarm/v1/AlertChannel.js';

export interface ListAlertChannelsResponseInput {
  'channels'?: (_swarm_v1_AlertChannelInput)[];
  'waiting'?: ({[key: string]: number});
}

export interface ListAlertChannelsResponse {
  'channels': (_swarm_v1_AlertChannel)[];
  'waiting': ({[key: string]: number});
}
