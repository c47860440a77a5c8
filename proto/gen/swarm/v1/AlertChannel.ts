// Original file: proto/channel.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';
import type { AlertChannelSpecInput as _swarm_v1_AlertChannelSpecInput, AlertChannelSpec as _swarm_v1_AlertChannelSpec } from '../../swarm/v1/AlertChannelSpec.js';
import type { AlertChannelStatusInput as _swarm_v1_AlertChannelStatusInput, AlertChannelStatus as _swarm_v1_AlertChannelStatus } from '../../swarm/v1/AlertChannelStatus.js';

export interface AlertChannelInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'spec'?: (_swarm_v1_AlertChannelSpecInput | null);
  'status'?: (_swarm_v1_AlertChannelStatusInput | null);
}

export interface AlertChannel {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'spec': (_swarm_v1_AlertChannelSpec | null);
  'status': (_swarm_v1_AlertChannelStatus | null);
}
