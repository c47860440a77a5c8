// Original file: proto/objects.proto

import type { TaskSpecInput as _swarm_v1_TaskSpecInput, TaskSpec as _swarm_v1_TaskSpec } from '../../swarm/v1/TaskSpec.js';
import type { ServiceModeInput as _swarm_v1_ServiceModeInput, ServiceMode as _swarm_v1_ServiceMode } from '../../swarm/v1/ServiceMode.js';
import type { UpdateConfigInput as _swarm_v1_UpdateConfigInput, UpdateConfig as _swarm_v1_UpdateConfig } from '../../swarm/v1/UpdateConfig.js';
import type { EndpointSpecInput as _swarm_v1_EndpointSpecInput, EndpointSpec as _swarm_v1_EndpointSpec } from '../../swarm/v1/EndpointSpec.js';
import type { ServiceDependencyInput as _swarm_v1_ServiceDependencyInput, ServiceDependency as _swarm_v1_ServiceDependency } from '../../swarm/v1/ServiceDependency.js';
import type { RebalanceInput as _swarm_v1_RebalanceInput, Rebalance as _swarm_v1_Rebalance } from '../../swarm/v1/Rebalance.js';
import type { AutoscaleInput as _swarm_v1_AutoscaleInput, Autoscale as _swarm_v1_Autoscale } from '../../swarm/v1/Autoscale.js';
import type { VolumePolicyInput as _swarm_v1_VolumePolicyInput, VolumePolicy as _swarm_v1_VolumePolicy } from '../../swarm/v1/VolumePolicy.js';
import type { CanaryInput as _swarm_v1_CanaryInput, Canary as _swarm_v1_Canary } from '../../swarm/v1/Canary.js';
import type { RouteInput as _swarm_v1_RouteInput, Route as _swarm_v1_Route } from '../../swarm/v1/Route.js';
import type { StackBackupPolicyInput as _swarm_v1_StackBackupPolicyInput, StackBackupPolicy as _swarm_v1_StackBackupPolicy } from '../../swarm/v1/StackBackupPolicy.js';
import type { QuorumInput as _swarm_v1_QuorumInput, Quorum as _swarm_v1_Quorum } from '../../swarm/v1/Quorum.js';
import type { BackupOptOutInput as _swarm_v1_BackupOptOutInput, BackupOptOut as _swarm_v1_BackupOptOut } from '../../swarm/v1/BackupOptOut.js';
import type { EnvironmentRecipeInput as _swarm_v1_EnvironmentRecipeInput, EnvironmentRecipe as _swarm_v1_EnvironmentRecipe } from '../../swarm/v1/EnvironmentRecipe.js';

// Original file: proto/objects.proto

export const _swarm_v1_ServiceSpec_EnvFileDialect = {
  docker_stack: 'docker_stack',
  compose: 'compose',
  compose_unused: 'compose_unused',
} as const;

export type _swarm_v1_ServiceSpec_EnvFileDialectInput =
  | 'docker_stack'
  | 0
  | 'compose'
  | 1
  | 'compose_unused'
  | 2

export type _swarm_v1_ServiceSpec_EnvFileDialect = typeof _swarm_v1_ServiceSpec_EnvFileDialect[keyof typeof _swarm_v1_ServiceSpec_EnvFileDialect]

export interface ServiceSpecInput {
  'name'?: (string);
  'labels'?: ({[key: string]: string});
  'task_template'?: (_swarm_v1_TaskSpecInput | null);
  'mode'?: (_swarm_v1_ServiceModeInput | null);
  'update_config'?: (_swarm_v1_UpdateConfigInput | null);
  'rollback_config'?: (_swarm_v1_UpdateConfigInput | null);
  'endpoint_spec'?: (_swarm_v1_EndpointSpecInput | null);
  'depends_on'?: (_swarm_v1_ServiceDependencyInput)[];
  'rebalance'?: (_swarm_v1_RebalanceInput);
  'networks_beside'?: (boolean);
  'schedule'?: (string);
  'auto_update'?: (string);
  'autoscale'?: (_swarm_v1_AutoscaleInput | null);
  'sticky'?: (boolean);
  'volumes'?: (_swarm_v1_VolumePolicyInput)[];
  'canary'?: (_swarm_v1_CanaryInput | null);
  'routes'?: (_swarm_v1_RouteInput)[];
  'keep_logs_off'?: (boolean);
  'stack_backup'?: (_swarm_v1_StackBackupPolicyInput | null);
  'quorum'?: (_swarm_v1_QuorumInput | null);
  'backup_opt_out'?: (_swarm_v1_BackupOptOutInput | null);
  'environment_recipe'?: (_swarm_v1_EnvironmentRecipeInput | null);
  'env_file_dialect'?: (_swarm_v1_ServiceSpec_EnvFileDialectInput);
}

export interface ServiceSpec {
  'name': (string);
  'labels': ({[key: string]: string});
  'task_template': (_swarm_v1_TaskSpec | null);
  'mode': (_swarm_v1_ServiceMode | null);
  'update_config': (_swarm_v1_UpdateConfig | null);
  'rollback_config': (_swarm_v1_UpdateConfig | null);
  'endpoint_spec': (_swarm_v1_EndpointSpec | null);
  'depends_on': (_swarm_v1_ServiceDependency)[];
  'rebalance': (_swarm_v1_Rebalance);
  'networks_beside': (boolean);
  'schedule': (string);
  'auto_update': (string);
  'autoscale': (_swarm_v1_Autoscale | null);
  'sticky': (boolean);
  'volumes': (_swarm_v1_VolumePolicy)[];
  'canary': (_swarm_v1_Canary | null);
  'routes': (_swarm_v1_Route)[];
  'keep_logs_off': (boolean);
  'stack_backup': (_swarm_v1_StackBackupPolicy | null);
  'quorum': (_swarm_v1_Quorum | null);
  'backup_opt_out': (_swarm_v1_BackupOptOut | null);
  'environment_recipe': (_swarm_v1_EnvironmentRecipe | null);
  'env_file_dialect': (_swarm_v1_ServiceSpec_EnvFileDialect);
}
