import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { AnonymousVolumeInput as _swarm_v1_AnonymousVolumeInput, AnonymousVolume as _swarm_v1_AnonymousVolume } from './swarm/v1/AnonymousVolume.js';
import type { DiskFillInput as _swarm_v1_DiskFillInput, DiskFill as _swarm_v1_DiskFill } from './swarm/v1/DiskFill.js';
import type { DiskFillerInput as _swarm_v1_DiskFillerInput, DiskFiller as _swarm_v1_DiskFiller } from './swarm/v1/DiskFiller.js';
import type { FindImageVolumesRequestInput as _swarm_v1_FindImageVolumesRequestInput, FindImageVolumesRequest as _swarm_v1_FindImageVolumesRequest } from './swarm/v1/FindImageVolumesRequest.js';
import type { FindImageVolumesResponseInput as _swarm_v1_FindImageVolumesResponseInput, FindImageVolumesResponse as _swarm_v1_FindImageVolumesResponse } from './swarm/v1/FindImageVolumesResponse.js';
import type { HostSampleInput as _swarm_v1_HostSampleInput, HostSample as _swarm_v1_HostSample } from './swarm/v1/HostSample.js';
import type { ImageVolumesInput as _swarm_v1_ImageVolumesInput, ImageVolumes as _swarm_v1_ImageVolumes } from './swarm/v1/ImageVolumes.js';
import type { ListAnonymousVolumesRequestInput as _swarm_v1_ListAnonymousVolumesRequestInput, ListAnonymousVolumesRequest as _swarm_v1_ListAnonymousVolumesRequest } from './swarm/v1/ListAnonymousVolumesRequest.js';
import type { ListAnonymousVolumesResponseInput as _swarm_v1_ListAnonymousVolumesResponseInput, ListAnonymousVolumesResponse as _swarm_v1_ListAnonymousVolumesResponse } from './swarm/v1/ListAnonymousVolumesResponse.js';
import type { RequestSampleInput as _swarm_v1_RequestSampleInput, RequestSample as _swarm_v1_RequestSample } from './swarm/v1/RequestSample.js';
import type { SampleInput as _swarm_v1_SampleInput, Sample as _swarm_v1_Sample } from './swarm/v1/Sample.js';
import type { TaskSampleInput as _swarm_v1_TaskSampleInput, TaskSample as _swarm_v1_TaskSample } from './swarm/v1/TaskSample.js';
import type { UseInput as _swarm_v1_UseInput, Use as _swarm_v1_Use } from './swarm/v1/Use.js';
import type { WrittenVolumesInput as _swarm_v1_WrittenVolumesInput, WrittenVolumes as _swarm_v1_WrittenVolumes } from './swarm/v1/WrittenVolumes.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  swarm: {
    v1: {
      AnonymousVolume: MessageTypeDefinition<_swarm_v1_AnonymousVolumeInput, _swarm_v1_AnonymousVolume>
      DiskFill: MessageTypeDefinition<_swarm_v1_DiskFillInput, _swarm_v1_DiskFill>
      DiskFiller: MessageTypeDefinition<_swarm_v1_DiskFillerInput, _swarm_v1_DiskFiller>
      FindImageVolumesRequest: MessageTypeDefinition<_swarm_v1_FindImageVolumesRequestInput, _swarm_v1_FindImageVolumesRequest>
      FindImageVolumesResponse: MessageTypeDefinition<_swarm_v1_FindImageVolumesResponseInput, _swarm_v1_FindImageVolumesResponse>
      HostSample: MessageTypeDefinition<_swarm_v1_HostSampleInput, _swarm_v1_HostSample>
      ImageVolumes: MessageTypeDefinition<_swarm_v1_ImageVolumesInput, _swarm_v1_ImageVolumes>
      ListAnonymousVolumesRequest: MessageTypeDefinition<_swarm_v1_ListAnonymousVolumesRequestInput, _swarm_v1_ListAnonymousVolumesRequest>
      ListAnonymousVolumesResponse: MessageTypeDefinition<_swarm_v1_ListAnonymousVolumesResponseInput, _swarm_v1_ListAnonymousVolumesResponse>
      RequestSample: MessageTypeDefinition<_swarm_v1_RequestSampleInput, _swarm_v1_RequestSample>
      Sample: MessageTypeDefinition<_swarm_v1_SampleInput, _swarm_v1_Sample>
      TaskSample: MessageTypeDefinition<_swarm_v1_TaskSampleInput, _swarm_v1_TaskSample>
      Use: MessageTypeDefinition<_swarm_v1_UseInput, _swarm_v1_Use>
      WrittenVolumes: MessageTypeDefinition<_swarm_v1_WrittenVolumesInput, _swarm_v1_WrittenVolumes>
    }
  }
}

