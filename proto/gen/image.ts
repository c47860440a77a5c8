import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { NodeImageInput as _swarm_v1_NodeImageInput, NodeImage as _swarm_v1_NodeImage } from './swarm/v1/NodeImage.js';
import type { PlatformInput as _swarm_v1_PlatformInput, Platform as _swarm_v1_Platform } from './swarm/v1/Platform.js';
import type { PulledImageInput as _swarm_v1_PulledImageInput, PulledImage as _swarm_v1_PulledImage } from './swarm/v1/PulledImage.js';
import type { SystemImageInput as _swarm_v1_SystemImageInput, SystemImage as _swarm_v1_SystemImage } from './swarm/v1/SystemImage.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  swarm: {
    v1: {
      NodeImage: MessageTypeDefinition<_swarm_v1_NodeImageInput, _swarm_v1_NodeImage>
      Platform: MessageTypeDefinition<_swarm_v1_PlatformInput, _swarm_v1_Platform>
      PulledImage: MessageTypeDefinition<_swarm_v1_PulledImageInput, _swarm_v1_PulledImage>
      SystemImage: MessageTypeDefinition<_swarm_v1_SystemImageInput, _swarm_v1_SystemImage>
    }
  }
}

