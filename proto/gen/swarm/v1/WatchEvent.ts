// Original file: proto/requests.proto

import type { ServiceInput as _swarm_v1_ServiceInput, Service as _swarm_v1_Service } from '../../swarm/v1/Service.js';
import type { TaskInput as _swarm_v1_TaskInput, Task as _swarm_v1_Task } from '../../swarm/v1/Task.js';
import type { NodeInput as _swarm_v1_NodeInput, Node as _swarm_v1_Node } from '../../swarm/v1/Node.js';
import type { SyncedInput as _swarm_v1_SyncedInput, Synced as _swarm_v1_Synced } from '../../swarm/v1/Synced.js';
import type { SecretInput as _swarm_v1_SecretInput, Secret as _swarm_v1_Secret } from '../../swarm/v1/Secret.js';
import type { ConfigInput as _swarm_v1_ConfigInput, Config as _swarm_v1_Config } from '../../swarm/v1/Config.js';
import type { NetworkInput as _swarm_v1_NetworkInput, Network as _swarm_v1_Network } from '../../swarm/v1/Network.js';
import type { StackRevisionInput as _swarm_v1_StackRevisionInput, StackRevision as _swarm_v1_StackRevision } from '../../swarm/v1/StackRevision.js';

// Original file: proto/requests.proto

export const _swarm_v1_WatchEvent_Action = {
  create: 'create',
  update: 'update',
  remove: 'remove',
} as const;

export type _swarm_v1_WatchEvent_ActionInput =
  | 'create'
  | 0
  | 'update'
  | 1
  | 'remove'
  | 2

export type _swarm_v1_WatchEvent_Action = typeof _swarm_v1_WatchEvent_Action[keyof typeof _swarm_v1_WatchEvent_Action]

export interface WatchEventInput {
  'action'?: (_swarm_v1_WatchEvent_ActionInput);
  'service'?: (_swarm_v1_ServiceInput | null);
  'task'?: (_swarm_v1_TaskInput | null);
  'node'?: (_swarm_v1_NodeInput | null);
  'synced'?: (_swarm_v1_SyncedInput | null);
  'secret'?: (_swarm_v1_SecretInput | null);
  'config'?: (_swarm_v1_ConfigInput | null);
  'network'?: (_swarm_v1_NetworkInput | null);
  'stack_revision'?: (_swarm_v1_StackRevisionInput | null);
  'event'?: "service"|"task"|"node"|"synced"|"secret"|"config"|"network"|"stack_revision";
}

export interface WatchEvent {
  'action': (_swarm_v1_WatchEvent_Action);
  'service'?: (_swarm_v1_Service | null);
  'task'?: (_swarm_v1_Task | null);
  'node'?: (_swarm_v1_Node | null);
  'synced'?: (_swarm_v1_Synced | null);
  'secret'?: (_swarm_v1_Secret | null);
  'config'?: (_swarm_v1_Config | null);
  'network'?: (_swarm_v1_Network | null);
  'stack_revision'?: (_swarm_v1_StackRevision | null);
}
