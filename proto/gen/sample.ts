import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { DiskFillInput as _swarm_v1_DiskFillInput, DiskFill as _swarm_v1_DiskFill } from './swarm/v1/DiskFill.js';
import type { DiskFillerInput as _swarm_v1_DiskFillerInput, DiskFiller as _swarm_v1_DiskFiller } from './swarm/v1/DiskFiller.js';
import type { HostSampleInput as _swarm_v1_HostSampleInput, HostSample as _swarm_v1_HostSample } from './swarm/v1/HostSample.js';
import type { RequestSampleInput as _swarm_v1_RequestSampleInput, RequestSample as _swarm_v1_RequestSample } from './swarm/v1/RequestSample.js';
import type { SampleInput as _swarm_v1_SampleInput, Sample as _swarm_v1_Sample } from './swarm/v1/Sample.js';
import type { TaskSampleInput as _swarm_v1_TaskSampleInput, TaskSample as _swarm_v1_TaskSample } from './swarm/v1/TaskSample.js';
import type { UseInput as _swarm_v1_UseInput, Use as _swarm_v1_Use } from './swarm/v1/Use.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  swarm: {
    v1: {
      DiskFill: MessageTypeDefinition<_swarm_v1_DiskFillInput, _swarm_v1_DiskFill>
      DiskFiller: MessageTypeDefinition<_swarm_v1_DiskFillerInput, _swarm_v1_DiskFiller>
      HostSample: MessageTypeDefinition<_swarm_v1_HostSampleInput, _swarm_v1_HostSample>
      RequestSample: MessageTypeDefinition<_swarm_v1_RequestSampleInput, _swarm_v1_RequestSample>
      Sample: MessageTypeDefinition<_swarm_v1_SampleInput, _swarm_v1_Sample>
      TaskSample: MessageTypeDefinition<_swarm_v1_TaskSampleInput, _swarm_v1_TaskSample>
      Use: MessageTypeDefinition<_swarm_v1_UseInput, _swarm_v1_Use>
    }
  }
}

