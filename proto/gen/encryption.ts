import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { EncryptionInput as _swarm_v1_EncryptionInput, Encryption as _swarm_v1_Encryption } from './swarm/v1/Encryption.js';
import type { EncryptionStatusInput as _swarm_v1_EncryptionStatusInput, EncryptionStatus as _swarm_v1_EncryptionStatus } from './swarm/v1/EncryptionStatus.js';
import type { TunnelDetourInput as _swarm_v1_TunnelDetourInput, TunnelDetour as _swarm_v1_TunnelDetour } from './swarm/v1/TunnelDetour.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  swarm: {
    v1: {
      Encryption: MessageTypeDefinition<_swarm_v1_EncryptionInput, _swarm_v1_Encryption>
      EncryptionStatus: MessageTypeDefinition<_swarm_v1_EncryptionStatusInput, _swarm_v1_EncryptionStatus>
      TunnelDetour: MessageTypeDefinition<_swarm_v1_TunnelDetourInput, _swarm_v1_TunnelDetour>
    }
  }
}

