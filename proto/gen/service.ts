import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { AutoUpdateStatusInput as _swarm_v1_AutoUpdateStatusInput, AutoUpdateStatus as _swarm_v1_AutoUpdateStatus } from './swarm/v1/AutoUpdateStatus.js';
import type { AutoscaleInput as _swarm_v1_AutoscaleInput, Autoscale as _swarm_v1_Autoscale } from './swarm/v1/Autoscale.js';
import type { AutoscaleStatusInput as _swarm_v1_AutoscaleStatusInput, AutoscaleStatus as _swarm_v1_AutoscaleStatus } from './swarm/v1/AutoscaleStatus.js';
import type { CanaryInput as _swarm_v1_CanaryInput, Canary as _swarm_v1_Canary } from './swarm/v1/Canary.js';
import type { CanaryStatusInput as _swarm_v1_CanaryStatusInput, CanaryStatus as _swarm_v1_CanaryStatus } from './swarm/v1/CanaryStatus.js';
import type { GlobalJobInput as _swarm_v1_GlobalJobInput, GlobalJob as _swarm_v1_GlobalJob } from './swarm/v1/GlobalJob.js';
import type { GlobalServiceInput as _swarm_v1_GlobalServiceInput, GlobalService as _swarm_v1_GlobalService } from './swarm/v1/GlobalService.js';
import type { QuorumInput as _swarm_v1_QuorumInput, Quorum as _swarm_v1_Quorum } from './swarm/v1/Quorum.js';
import type { ReplicatedJobInput as _swarm_v1_ReplicatedJobInput, ReplicatedJob as _swarm_v1_ReplicatedJob } from './swarm/v1/ReplicatedJob.js';
import type { ReplicatedServiceInput as _swarm_v1_ReplicatedServiceInput, ReplicatedService as _swarm_v1_ReplicatedService } from './swarm/v1/ReplicatedService.js';
import type { ScheduleStatusInput as _swarm_v1_ScheduleStatusInput, ScheduleStatus as _swarm_v1_ScheduleStatus } from './swarm/v1/ScheduleStatus.js';
import type { ServiceDependencyInput as _swarm_v1_ServiceDependencyInput, ServiceDependency as _swarm_v1_ServiceDependency } from './swarm/v1/ServiceDependency.js';
import type { ServiceModeInput as _swarm_v1_ServiceModeInput, ServiceMode as _swarm_v1_ServiceMode } from './swarm/v1/ServiceMode.js';
import type { UpdateConfigInput as _swarm_v1_UpdateConfigInput, UpdateConfig as _swarm_v1_UpdateConfig } from './swarm/v1/UpdateConfig.js';
import type { UpdateStatusInput as _swarm_v1_UpdateStatusInput, UpdateStatus as _swarm_v1_UpdateStatus } from './swarm/v1/UpdateStatus.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  swarm: {
    v1: {
      AutoUpdateStatus: MessageTypeDefinition<_swarm_v1_AutoUpdateStatusInput, _swarm_v1_AutoUpdateStatus>
      Autoscale: MessageTypeDefinition<_swarm_v1_AutoscaleInput, _swarm_v1_Autoscale>
      AutoscaleStatus: MessageTypeDefinition<_swarm_v1_AutoscaleStatusInput, _swarm_v1_AutoscaleStatus>
      Canary: MessageTypeDefinition<_swarm_v1_CanaryInput, _swarm_v1_Canary>
      CanaryStatus: MessageTypeDefinition<_swarm_v1_CanaryStatusInput, _swarm_v1_CanaryStatus>
      GlobalJob: MessageTypeDefinition<_swarm_v1_GlobalJobInput, _swarm_v1_GlobalJob>
      GlobalService: MessageTypeDefinition<_swarm_v1_GlobalServiceInput, _swarm_v1_GlobalService>
      Quorum: MessageTypeDefinition<_swarm_v1_QuorumInput, _swarm_v1_Quorum>
      Rebalance: EnumTypeDefinition
      ReplicatedJob: MessageTypeDefinition<_swarm_v1_ReplicatedJobInput, _swarm_v1_ReplicatedJob>
      ReplicatedService: MessageTypeDefinition<_swarm_v1_ReplicatedServiceInput, _swarm_v1_ReplicatedService>
      ScheduleStatus: MessageTypeDefinition<_swarm_v1_ScheduleStatusInput, _swarm_v1_ScheduleStatus>
      ServiceDependency: MessageTypeDefinition<_swarm_v1_ServiceDependencyInput, _swarm_v1_ServiceDependency>
      ServiceMode: MessageTypeDefinition<_swarm_v1_ServiceModeInput, _swarm_v1_ServiceMode>
      UpdateConfig: MessageTypeDefinition<_swarm_v1_UpdateConfigInput, _swarm_v1_UpdateConfig>
      UpdateStatus: MessageTypeDefinition<_swarm_v1_UpdateStatusInput, _swarm_v1_UpdateStatus>
    }
  }
}

