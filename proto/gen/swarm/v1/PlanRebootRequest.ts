// Original file: proto/requests.proto

import type { Long } from '@grpc/proto-loader';

// Original file: proto/requests.proto

export const _swarm_v1_PlanRebootRequest_Action = {
  preview: 'preview',
  begin: 'begin',
  cancel: 'cancel',
} as const;

export type _swarm_v1_PlanRebootRequest_ActionInput =
  | 'preview'
  | 0
  | 'begin'
  | 1
  | 'cancel'
  | 2

export type _swarm_v1_PlanRebootRequest_Action = typeof _swarm_v1_PlanRebootRequest_Action[keyof typeof _swarm_v1_PlanRebootRequest_Action]

export interface PlanRebootRequestInput {
  'ref'?: (string);
  'action'?: (_swarm_v1_PlanRebootRequest_ActionInput);
  'time'?: (number | string | Long);
  'force'?: (boolean);
  '_force'?: "force";
}

export interface PlanRebootRequest {
  'ref': (string);
  'action': (_swarm_v1_PlanRebootRequest_Action);
  'time': (number);
  'force'?: (boolean);
}
