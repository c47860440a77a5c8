import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { AddMinuteResponseInput as _swarm_v1_AddMinuteResponseInput, AddMinuteResponse as _swarm_v1_AddMinuteResponse } from './swarm/v1/AddMinuteResponse.js';
import type { GetUsageRequestInput as _swarm_v1_GetUsageRequestInput, GetUsageRequest as _swarm_v1_GetUsageRequest } from './swarm/v1/GetUsageRequest.js';
import type { GetUsageResponseInput as _swarm_v1_GetUsageResponseInput, GetUsageResponse as _swarm_v1_GetUsageResponse } from './swarm/v1/GetUsageResponse.js';
import type { ListUsageBlocksRequestInput as _swarm_v1_ListUsageBlocksRequestInput, ListUsageBlocksRequest as _swarm_v1_ListUsageBlocksRequest } from './swarm/v1/ListUsageBlocksRequest.js';
import type { ListUsageBlocksResponseInput as _swarm_v1_ListUsageBlocksResponseInput, ListUsageBlocksResponse as _swarm_v1_ListUsageBlocksResponse } from './swarm/v1/ListUsageBlocksResponse.js';
import type { StoredUsageBlockInput as _swarm_v1_StoredUsageBlockInput, StoredUsageBlock as _swarm_v1_StoredUsageBlock } from './swarm/v1/StoredUsageBlock.js';
import type { UsageBlockInput as _swarm_v1_UsageBlockInput, UsageBlock as _swarm_v1_UsageBlock } from './swarm/v1/UsageBlock.js';
import type { UsageCopiesClient as _swarm_v1_UsageCopiesClient, UsageCopiesDefinition as _swarm_v1_UsageCopiesDefinition } from './swarm/v1/UsageCopies.js';
import type { UsageLineInput as _swarm_v1_UsageLineInput, UsageLine as _swarm_v1_UsageLine } from './swarm/v1/UsageLine.js';
import type { UsagePlaceInput as _swarm_v1_UsagePlaceInput, UsagePlace as _swarm_v1_UsagePlace } from './swarm/v1/UsagePlace.js';
import type { UsageSeriesInput as _swarm_v1_UsageSeriesInput, UsageSeries as _swarm_v1_UsageSeries } from './swarm/v1/UsageSeries.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  swarm: {
    v1: {
      AddMinuteResponse: MessageTypeDefinition<_swarm_v1_AddMinuteResponseInput, _swarm_v1_AddMinuteResponse>
      GetUsageRequest: MessageTypeDefinition<_swarm_v1_GetUsageRequestInput, _swarm_v1_GetUsageRequest>
      GetUsageResponse: MessageTypeDefinition<_swarm_v1_GetUsageResponseInput, _swarm_v1_GetUsageResponse>
      ListUsageBlocksRequest: MessageTypeDefinition<_swarm_v1_ListUsageBlocksRequestInput, _swarm_v1_ListUsageBlocksRequest>
      ListUsageBlocksResponse: MessageTypeDefinition<_swarm_v1_ListUsageBlocksResponseInput, _swarm_v1_ListUsageBlocksResponse>
      StoredUsageBlock: MessageTypeDefinition<_swarm_v1_StoredUsageBlockInput, _swarm_v1_StoredUsageBlock>
      UsageBlock: MessageTypeDefinition<_swarm_v1_UsageBlockInput, _swarm_v1_UsageBlock>
      UsageCopies: SubtypeConstructor<typeof grpc.Client, _swarm_v1_UsageCopiesClient> & { service: _swarm_v1_UsageCopiesDefinition }
      UsageLine: MessageTypeDefinition<_swarm_v1_UsageLineInput, _swarm_v1_UsageLine>
      UsagePlace: MessageTypeDefinition<_swarm_v1_UsagePlaceInput, _swarm_v1_UsagePlace>
      UsageSeries: MessageTypeDefinition<_swarm_v1_UsageSeriesInput, _swarm_v1_UsageSeries>
    }
  }
}

