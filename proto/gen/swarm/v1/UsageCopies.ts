// Original file: proto/usage.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { AddMinuteResponseInput as _swarm_v1_AddMinuteResponseInput, AddMinuteResponse as _swarm_v1_AddMinuteResponse } from '../../swarm/v1/AddMinuteResponse.js';
import type { ListUsageBlocksRequestInput as _swarm_v1_ListUsageBlocksRequestInput, ListUsageBlocksRequest as _swarm_v1_ListUsageBlocksRequest } from '../../swarm/v1/ListUsageBlocksRequest.js';
import type { ListUsageBlocksResponseInput as _swarm_v1_ListUsageBlocksResponseInput, ListUsageBlocksResponse as _swarm_v1_ListUsageBlocksResponse } from '../../swarm/v1/ListUsageBlocksResponse.js';
import type { UsageBlockInput as _swarm_v1_UsageBlockInput, UsageBlock as _swarm_v1_UsageBlock } from '../../swarm/v1/UsageBlock.js';
import type { UsagePlaceInput as _swarm_v1_UsagePlaceInput, UsagePlace as _swarm_v1_UsagePlace } from '../../swarm/v1/UsagePlace.js';

export interface UsageCopiesClient extends grpc.Client {
  AddMinute(argument: _swarm_v1_UsageBlockInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_AddMinuteResponse>): grpc.ClientUnaryCall;
  AddMinute(argument: _swarm_v1_UsageBlockInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_AddMinuteResponse>): grpc.ClientUnaryCall;
  AddMinute(argument: _swarm_v1_UsageBlockInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_AddMinuteResponse>): grpc.ClientUnaryCall;
  AddMinute(argument: _swarm_v1_UsageBlockInput, callback: grpc.requestCallback<_swarm_v1_AddMinuteResponse>): grpc.ClientUnaryCall;
  addMinute(argument: _swarm_v1_UsageBlockInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_AddMinuteResponse>): grpc.ClientUnaryCall;
  addMinute(argument: _swarm_v1_UsageBlockInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_AddMinuteResponse>): grpc.ClientUnaryCall;
  addMinute(argument: _swarm_v1_UsageBlockInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_AddMinuteResponse>): grpc.ClientUnaryCall;
  addMinute(argument: _swarm_v1_UsageBlockInput, callback: grpc.requestCallback<_swarm_v1_AddMinuteResponse>): grpc.ClientUnaryCall;
  
  GetBlock(argument: _swarm_v1_UsagePlaceInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_UsageBlock>): grpc.ClientUnaryCall;
  GetBlock(argument: _swarm_v1_UsagePlaceInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_UsageBlock>): grpc.ClientUnaryCall;
  GetBlock(argument: _swarm_v1_UsagePlaceInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_UsageBlock>): grpc.ClientUnaryCall;
  GetBlock(argument: _swarm_v1_UsagePlaceInput, callback: grpc.requestCallback<_swarm_v1_UsageBlock>): grpc.ClientUnaryCall;
  getBlock(argument: _swarm_v1_UsagePlaceInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_UsageBlock>): grpc.ClientUnaryCall;
  getBlock(argument: _swarm_v1_UsagePlaceInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_UsageBlock>): grpc.ClientUnaryCall;
  getBlock(argument: _swarm_v1_UsagePlaceInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_UsageBlock>): grpc.ClientUnaryCall;
  getBlock(argument: _swarm_v1_UsagePlaceInput, callback: grpc.requestCallback<_swarm_v1_UsageBlock>): grpc.ClientUnaryCall;
  
  ListBlocks(argument: _swarm_v1_ListUsageBlocksRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListUsageBlocksResponse>): grpc.ClientUnaryCall;
  ListBlocks(argument: _swarm_v1_ListUsageBlocksRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListUsageBlocksResponse>): grpc.ClientUnaryCall;
  ListBlocks(argument: _swarm_v1_ListUsageBlocksRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListUsageBlocksResponse>): grpc.ClientUnaryCall;
  ListBlocks(argument: _swarm_v1_ListUsageBlocksRequestInput, callback: grpc.requestCallback<_swarm_v1_ListUsageBlocksResponse>): grpc.ClientUnaryCall;
  listBlocks(argument: _swarm_v1_ListUsageBlocksRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListUsageBlocksResponse>): grpc.ClientUnaryCall;
  listBlocks(argument: _swarm_v1_ListUsageBlocksRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListUsageBlocksResponse>): grpc.ClientUnaryCall;
  listBlocks(argument: _swarm_v1_ListUsageBlocksRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListUsageBlocksResponse>): grpc.ClientUnaryCall;
  listBlocks(argument: _swarm_v1_ListUsageBlocksRequestInput, callback: grpc.requestCallback<_swarm_v1_ListUsageBlocksResponse>): grpc.ClientUnaryCall;
  
}

export interface UsageCopiesHandlers extends grpc.UntypedServiceImplementation {
  AddMinute: grpc.handleUnaryCall<_swarm_v1_UsageBlock, _swarm_v1_AddMinuteResponseInput>;
  
  GetBlock: grpc.handleUnaryCall<_swarm_v1_UsagePlace, _swarm_v1_UsageBlockInput>;
  
  ListBlocks: grpc.handleUnaryCall<_swarm_v1_ListUsageBlocksRequest, _swarm_v1_ListUsageBlocksResponseInput>;
  
}

export interface UsageCopiesDefinition extends grpc.ServiceDefinition {
  AddMinute: MethodDefinition<_swarm_v1_UsageBlockInput, _swarm_v1_AddMinuteResponseInput, _swarm_v1_UsageBlock, _swarm_v1_AddMinuteResponse>
  GetBlock: MethodDefinition<_swarm_v1_UsagePlaceInput, _swarm_v1_UsageBlockInput, _swarm_v1_UsagePlace, _swarm_v1_UsageBlock>
  ListBlocks: MethodDefinition<_swarm_v1_ListUsageBlocksRequestInput, _swarm_v1_ListUsageBlocksResponseInput, _swarm_v1_ListUsageBlocksRequest, _swarm_v1_ListUsageBlocksResponse>
}
