import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { FindHostPathsRequestInput as _swarm_v1_FindHostPathsRequestInput, FindHostPathsRequest as _swarm_v1_FindHostPathsRequest } from './swarm/v1/FindHostPathsRequest.js';
import type { FindHostPathsResponseInput as _swarm_v1_FindHostPathsResponseInput, FindHostPathsResponse as _swarm_v1_FindHostPathsResponse } from './swarm/v1/FindHostPathsResponse.js';
import type { FoundHostPathInput as _swarm_v1_FoundHostPathInput, FoundHostPath as _swarm_v1_FoundHostPath } from './swarm/v1/FoundHostPath.js';
import type { HostFolderInput as _swarm_v1_HostFolderInput, HostFolder as _swarm_v1_HostFolder } from './swarm/v1/HostFolder.js';
import type { HostPathInput as _swarm_v1_HostPathInput, HostPath as _swarm_v1_HostPath } from './swarm/v1/HostPath.js';
import type { MeasureHostFolderRequestInput as _swarm_v1_MeasureHostFolderRequestInput, MeasureHostFolderRequest as _swarm_v1_MeasureHostFolderRequest } from './swarm/v1/MeasureHostFolderRequest.js';
import type { WriteRecordInput as _swarm_v1_WriteRecordInput, WriteRecord as _swarm_v1_WriteRecord } from './swarm/v1/WriteRecord.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  swarm: {
    v1: {
      FindHostPathsRequest: MessageTypeDefinition<_swarm_v1_FindHostPathsRequestInput, _swarm_v1_FindHostPathsRequest>
      FindHostPathsResponse: MessageTypeDefinition<_swarm_v1_FindHostPathsResponseInput, _swarm_v1_FindHostPathsResponse>
      FoundHostPath: MessageTypeDefinition<_swarm_v1_FoundHostPathInput, _swarm_v1_FoundHostPath>
      HostFolder: MessageTypeDefinition<_swarm_v1_HostFolderInput, _swarm_v1_HostFolder>
      HostPath: MessageTypeDefinition<_swarm_v1_HostPathInput, _swarm_v1_HostPath>
      MeasureHostFolderRequest: MessageTypeDefinition<_swarm_v1_MeasureHostFolderRequestInput, _swarm_v1_MeasureHostFolderRequest>
      WriteRecord: MessageTypeDefinition<_swarm_v1_WriteRecordInput, _swarm_v1_WriteRecord>
    }
  }
}

