import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { NodeFaultInput as _swarm_v1_NodeFaultInput, NodeFault as _swarm_v1_NodeFault } from './swarm/v1/NodeFault.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  swarm: {
    v1: {
      NodeFault: MessageTypeDefinition<_swarm_v1_NodeFaultInput, _swarm_v1_NodeFault>
    }
  }
}

