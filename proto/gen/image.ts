import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { NodeImageInput as _swarm_v1_NodeImageInput, NodeImage as _swarm_v1_NodeImage } from './swarm/v1/NodeImage.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  swarm: {
    v1: {
      NodeImage: MessageTypeDefinition<_swarm_v1_NodeImageInput, _swarm_v1_NodeImage>
    }
  }
}

