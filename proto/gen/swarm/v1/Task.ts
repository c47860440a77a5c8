// Original file: proto/objects.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';
import type { TaskSpecInput as _swarm_v1_TaskSpecInput, TaskSpec as _swarm_v1_TaskSpec } from '../../swarm/v1/TaskSpec.js';
import type { PortConfigInput as _swarm_v1_PortConfigInput, PortConfig as _swarm_v1_PortConfig } from '../../swarm/v1/PortConfig.js';
import type { TaskStatusInput as _swarm_v1_TaskStatusInput, TaskStatus as _swarm_v1_TaskStatus } from '../../swarm/v1/TaskStatus.js';
import type { GenericResourceInput as _swarm_v1_GenericResourceInput, GenericResource as _swarm_v1_GenericResource } from '../../swarm/v1/GenericResource.js';
import type { RelocationInput as _swarm_v1_RelocationInput, Relocation as _swarm_v1_Relocation } from '../../swarm/v1/Relocation.js';
import type { NetworkAttachmentInput as _swarm_v1_NetworkAttachmentInput, NetworkAttachment as _swarm_v1_NetworkAttachment } from '../../swarm/v1/NetworkAttachment.js';
import type { ConfinementInput as _swarm_v1_ConfinementInput, Confinement as _swarm_v1_Confinement } from '../../swarm/v1/Confinement.js';
import type { RunInput as _swarm_v1_RunInput, Run as _swarm_v1_Run } from '../../swarm/v1/Run.js';
import type { OwnerTaskInput as _swarm_v1_OwnerTaskInput, OwnerTask as _swarm_v1_OwnerTask } from '../../swarm/v1/OwnerTask.js';
import type { MemberWaitInput as _swarm_v1_MemberWaitInput, MemberWait as _swarm_v1_MemberWait } from '../../swarm/v1/MemberWait.js';
import type { TaskDrainingInput as _swarm_v1_TaskDrainingInput, TaskDraining as _swarm_v1_TaskDraining } from '../../swarm/v1/TaskDraining.js';
import type { AnonymousMountInput as _swarm_v1_AnonymousMountInput, AnonymousMount as _swarm_v1_AnonymousMount } from '../../swarm/v1/AnonymousMount.js';
import type { Long } from '@grpc/proto-loader';

// Original file: proto/objects.proto

export const _swarm_v1_Task_QuickChecks = {
  never: 'never',
  after_trial: 'after_trial',
  from_start: 'from_start',
} as const;

export type _swarm_v1_Task_QuickChecksInput =
  | 'never'
  | 0
  | 'after_trial'
  | 1
  | 'from_start'
  | 2

export type _swarm_v1_Task_QuickChecks = typeof _swarm_v1_Task_QuickChecks[keyof typeof _swarm_v1_Task_QuickChecks]

// Original file: proto/objects.proto

export const _swarm_v1_Task_State = {
  new: 'new',
  pending: 'pending',
  assigned: 'assigned',
  accepted: 'accepted',
  preparing: 'preparing',
  ready: 'ready',
  starting: 'starting',
  running: 'running',
  complete: 'complete',
  shutdown: 'shutdown',
  failed: 'failed',
  rejected: 'rejected',
  remove: 'remove',
  orphaned: 'orphaned',
} as const;

export type _swarm_v1_Task_StateInput =
  | 'new'
  | 0
  | 'pending'
  | 64
  | 'assigned'
  | 192
  | 'accepted'
  | 256
  | 'preparing'
  | 320
  | 'ready'
  | 384
  | 'starting'
  | 448
  | 'running'
  | 512
  | 'complete'
  | 576
  | 'shutdown'
  | 640
  | 'failed'
  | 704
  | 'rejected'
  | 768
  | 'remove'
  | 800
  | 'orphaned'
  | 832

export type _swarm_v1_Task_State = typeof _swarm_v1_Task_State[keyof typeof _swarm_v1_Task_State]

export interface TaskInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'service_id'?: (string);
  'service_name'?: (string);
  'slot'?: (number | string | Long);
  'node_id'?: (string);
  'spec'?: (_swarm_v1_TaskSpecInput | null);
  'spec_version'?: (_swarm_v1_VersionInput | null);
  'ports'?: (_swarm_v1_PortConfigInput)[];
  'status'?: (_swarm_v1_TaskStatusInput | null);
  'desired_state'?: (_swarm_v1_Task_StateInput);
  'start_after'?: (string);
  'running_since'?: (string);
  'job_iteration'?: (_swarm_v1_VersionInput | null);
  'assigned_generic_resources'?: (_swarm_v1_GenericResourceInput)[];
  'relocation'?: (_swarm_v1_RelocationInput | null);
  'replaces'?: (string);
  'crashes'?: (number | string | Long);
  'service_labels'?: ({[key: string]: string});
  'networks'?: (_swarm_v1_NetworkAttachmentInput)[];
  'ran_well'?: (boolean);
  'stop_grace_period'?: (number | string | Long);
  'data_node_id'?: (string);
  'follows'?: (string);
  'expected_volumes'?: (string)[];
  'excused'?: (boolean);
  'canary'?: (boolean);
  'not_ready_since'?: (string);
  'route_ports'?: (number)[];
  'volume_marks'?: ({[key: string]: string});
  'confinement'?: (_swarm_v1_ConfinementInput | null);
  'run'?: (_swarm_v1_RunInput | null);
  'owner_task'?: (_swarm_v1_OwnerTaskInput | null);
  'extra_start_time'?: (number | string | Long);
  'move_failure'?: (string);
  'expects_image'?: (boolean);
  'oom_killed_at'?: (string);
  'checks_ports'?: (boolean);
  'quick_checks'?: (_swarm_v1_Task_QuickChecksInput);
  'awaited_member'?: (_swarm_v1_MemberWaitInput | null);
  'prepared_ahead'?: (boolean);
  'data_epoch'?: (number | string | Long);
  'former_name'?: (string);
  'shares_tmpfs'?: (boolean);
  'reports_listener'?: (boolean);
  'draining'?: (_swarm_v1_TaskDrainingInput | null);
  'default_hostname'?: (string);
  'first_start_time'?: (number | string | Long);
  'anonymous_volumes'?: (_swarm_v1_AnonymousMountInput)[];
  'reused_volumes'?: (_swarm_v1_AnonymousMountInput)[];
  '_stop_grace_period'?: "stop_grace_period";
}

export interface Task {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'service_id': (string);
  'service_name': (string);
  'slot': (number);
  'node_id': (string);
  'spec': (_swarm_v1_TaskSpec | null);
  'spec_version': (_swarm_v1_Version | null);
  'ports': (_swarm_v1_PortConfig)[];
  'status': (_swarm_v1_TaskStatus | null);
  'desired_state': (_swarm_v1_Task_State);
  'start_after': (string);
  'running_since': (string);
  'job_iteration': (_swarm_v1_Version | null);
  'assigned_generic_resources': (_swarm_v1_GenericResource)[];
  'relocation': (_swarm_v1_Relocation | null);
  'replaces': (string);
  'crashes': (number);
  'service_labels': ({[key: string]: string});
  'networks': (_swarm_v1_NetworkAttachment)[];
  'ran_well': (boolean);
  'stop_grace_period'?: (number);
  'data_node_id': (string);
  'follows': (string);
  'expected_volumes': (string)[];
  'excused': (boolean);
  'canary': (boolean);
  'not_ready_since': (string);
  'route_ports': (number)[];
  'volume_marks': ({[key: string]: string});
  'confinement': (_swarm_v1_Confinement | null);
  'run': (_swarm_v1_Run | null);
  'owner_task': (_swarm_v1_OwnerTask | null);
  'extra_start_time': (number);
  'move_failure': (string);
  'expects_image': (boolean);
  'oom_killed_at': (string);
  'checks_ports': (boolean);
  'quick_checks': (_swarm_v1_Task_QuickChecks);
  'awaited_member': (_swarm_v1_MemberWait | null);
  'prepared_ahead': (boolean);
  'data_epoch': (number);
  'former_name': (string);
  'shares_tmpfs': (boolean);
  'reports_listener': (boolean);
  'draining': (_swarm_v1_TaskDraining | null);
  'default_hostname': (string);
  'first_start_time': (number);
  'anonymous_volumes': (_swarm_v1_AnonymousMount)[];
  'reused_volumes': (_swarm_v1_AnonymousMount)[];
}
