import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { AlertChannelInput as _swarm_v1_AlertChannelInput, AlertChannel as _swarm_v1_AlertChannel } from './swarm/v1/AlertChannel.js';
import type { AlertChannelSpecInput as _swarm_v1_AlertChannelSpecInput, AlertChannelSpec as _swarm_v1_AlertChannelSpec } from './swarm/v1/AlertChannelSpec.js';
import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from './swarm/v1/Version.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  swarm: {
    v1: {
      AlertChannel: MessageTypeDefinition<_swarm_v1_AlertChannelInput, _swarm_v1_AlertChannel>
      AlertChannelSpec: MessageTypeDefinition<_swarm_v1_AlertChannelSpecInput, _swarm_v1_AlertChannelSpec>
      Version: MessageTypeDefinition<_swarm_v1_VersionInput, _swarm_v1_Version>
    }
  }
}

