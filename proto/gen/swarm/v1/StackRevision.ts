// Original file: proto/revision.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';
import type { ServiceSpecInput as _swarm_v1_ServiceSpecInput, ServiceSpec as _swarm_v1_ServiceSpec } from '../../swarm/v1/ServiceSpec.js';
import type { ConfinementInput as _swarm_v1_ConfinementInput, Confinement as _swarm_v1_Confinement } from '../../swarm/v1/Confinement.js';
import type { FolderVersionInput as _swarm_v1_FolderVersionInput, FolderVersion as _swarm_v1_FolderVersion } from '../../swarm/v1/FolderVersion.js';
import type { FolderConversionInput as _swarm_v1_FolderConversionInput, FolderConversion as _swarm_v1_FolderConversion } from '../../swarm/v1/FolderConversion.js';
import type { StackRemovalInput as _swarm_v1_StackRemovalInput, StackRemoval as _swarm_v1_StackRemoval } from '../../swarm/v1/StackRemoval.js';
import type { DeploySourcesInput as _swarm_v1_DeploySourcesInput, DeploySources as _swarm_v1_DeploySources } from '../../swarm/v1/DeploySources.js';
import type { GitCommitInput as _swarm_v1_GitCommitInput, GitCommit as _swarm_v1_GitCommit } from '../../swarm/v1/GitCommit.js';
import type { DeployedValueInput as _swarm_v1_DeployedValueInput, DeployedValue as _swarm_v1_DeployedValue } from '../../swarm/v1/DeployedValue.js';
import type { AppUpgradeGateInput as _swarm_v1_AppUpgradeGateInput, AppUpgradeGate as _swarm_v1_AppUpgradeGate } from '../../swarm/v1/AppUpgradeGate.js';
import type { Long } from '@grpc/proto-loader';

export interface _swarm_v1_StackRevision_AnswersInput {
  'service'?: (string);
  'requests'?: (number | string | Long);
  'errors'?: (number | string | Long);
}

export interface _swarm_v1_StackRevision_Answers {
  'service': (string);
  'requests': (number);
  'errors': (number);
}

// Original file: proto/revision.proto

export const _swarm_v1_StackRevision_Cause = {
  found: 'found',
  deployed: 'deployed',
  rolled_back: 'rolled_back',
} as const;

export type _swarm_v1_StackRevision_CauseInput =
  | 'found'
  | 0
  | 'deployed'
  | 1
  | 'rolled_back'
  | 2

export type _swarm_v1_StackRevision_Cause = typeof _swarm_v1_StackRevision_Cause[keyof typeof _swarm_v1_StackRevision_Cause]

export interface _swarm_v1_StackRevision_FaultInput {
  'kind'?: (_swarm_v1_StackRevision_Fault_KindInput);
  'service'?: (string);
  'text'?: (string);
  'at'?: (string);
}

export interface _swarm_v1_StackRevision_Fault {
  'kind': (_swarm_v1_StackRevision_Fault_Kind);
  'service': (string);
  'text': (string);
  'at': (string);
}

// Original file: proto/revision.proto

export const _swarm_v1_StackRevision_Fault_Kind = {
  crashes: 'crashes',
  answers_worse: 'answers_worse',
  still_fails: 'still_fails',
} as const;

export type _swarm_v1_StackRevision_Fault_KindInput =
  | 'crashes'
  | 0
  | 'answers_worse'
  | 1
  | 'still_fails'
  | 2

export type _swarm_v1_StackRevision_Fault_Kind = typeof _swarm_v1_StackRevision_Fault_Kind[keyof typeof _swarm_v1_StackRevision_Fault_Kind]

// Original file: proto/revision.proto

export const _swarm_v1_StackRevision_State = {
  applying: 'applying',
  converging: 'converging',
  succeeded: 'succeeded',
  failed: 'failed',
  superseded: 'superseded',
  untried: 'untried',
} as const;

export type _swarm_v1_StackRevision_StateInput =
  | 'applying'
  | 0
  | 'converging'
  | 1
  | 'succeeded'
  | 2
  | 'failed'
  | 3
  | 'superseded'
  | 4
  | 'untried'
  | 5

export type _swarm_v1_StackRevision_State = typeof _swarm_v1_StackRevision_State[keyof typeof _swarm_v1_StackRevision_State]

export interface _swarm_v1_StackRevision_StepInput {
  'service'?: (string);
  'removes'?: (boolean);
  'service_id'?: (string);
  'keeps_replicas'?: (boolean);
  'dependents'?: (string)[];
  'port_givers'?: (string)[];
  'replicas'?: (number | string | Long);
  'forces'?: (boolean);
  'run_skipped'?: (boolean);
  'stopped'?: (boolean);
  'restored_hostnames'?: ({[key: string]: string});
}

export interface _swarm_v1_StackRevision_Step {
  'service': (string);
  'removes': (boolean);
  'service_id': (string);
  'keeps_replicas': (boolean);
  'dependents': (string)[];
  'port_givers': (string)[];
  'replicas': (number);
  'forces': (boolean);
  'run_skipped': (boolean);
  'stopped': (boolean);
  'restored_hostnames': ({[key: string]: string});
}

export interface StackRevisionInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'stack'?: (string);
  'number'?: (number | string | Long);
  'services'?: (_swarm_v1_ServiceSpecInput)[];
  'cause'?: (_swarm_v1_StackRevision_CauseInput);
  'author'?: (string);
  'restores'?: (number | string | Long);
  'state'?: (_swarm_v1_StackRevision_StateInput);
  'message'?: (string);
  'ended_at'?: (string);
  'request_id'?: (string);
  'steps'?: (_swarm_v1_StackRevision_StepInput)[];
  'steps_done'?: (number);
  'rollback_on_failure'?: (boolean);
  'timeout'?: (number | string | Long);
  'deadline'?: (string);
  'logins'?: ({[key: string]: string});
  'former_logins'?: ({[key: string]: string});
  'unproven'?: (string)[];
  'name'?: (string);
  'answers_before'?: (_swarm_v1_StackRevision_AnswersInput)[];
  'settled_at'?: (string);
  'fault'?: (_swarm_v1_StackRevision_FaultInput | null);
  'rollback_within'?: (number | string | Long);
  'confinements'?: ({[key: string]: _swarm_v1_ConfinementInput});
  'docker_services'?: (string)[];
  'watched_services'?: (string)[];
  'folders'?: (_swarm_v1_FolderVersionInput)[];
  'conversion'?: (_swarm_v1_FolderConversionInput | null);
  'routes_await'?: (string)[];
  'removal'?: (_swarm_v1_StackRemovalInput | null);
  'sources'?: (_swarm_v1_DeploySourcesInput | null);
  'commit'?: (_swarm_v1_GitCommitInput | null);
  'accept_older_data'?: (boolean);
  'consents'?: (string)[];
  'deployed_values'?: (_swarm_v1_DeployedValueInput)[];
  'upgrade_gate'?: (_swarm_v1_AppUpgradeGateInput | null);
  'skips_backup'?: (boolean);
}

export interface StackRevision {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'stack': (string);
  'number': (number);
  'services': (_swarm_v1_ServiceSpec)[];
  'cause': (_swarm_v1_StackRevision_Cause);
  'author': (string);
  'restores': (number);
  'state': (_swarm_v1_StackRevision_State);
  'message': (string);
  'ended_at': (string);
  'request_id': (string);
  'steps': (_swarm_v1_StackRevision_Step)[];
  'steps_done': (number);
  'rollback_on_failure': (boolean);
  'timeout': (number);
  'deadline': (string);
  'logins': ({[key: string]: string});
  'former_logins': ({[key: string]: string});
  'unproven': (string)[];
  'name': (string);
  'answers_before': (_swarm_v1_StackRevision_Answers)[];
  'settled_at': (string);
  'fault': (_swarm_v1_StackRevision_Fault | null);
  'rollback_within': (number);
  'confinements': ({[key: string]: _swarm_v1_Confinement});
  'docker_services': (string)[];
  'watched_services': (string)[];
  'folders': (_swarm_v1_FolderVersion)[];
  'conversion': (_swarm_v1_FolderConversion | null);
  'routes_await': (string)[];
  'removal': (_swarm_v1_StackRemoval | null);
  'sources': (_swarm_v1_DeploySources | null);
  'commit': (_swarm_v1_GitCommit | null);
  'accept_older_data': (boolean);
  'consents': (string)[];
  'deployed_values': (_swarm_v1_DeployedValue)[];
  'upgrade_gate': (_swarm_v1_AppUpgradeGate | null);
  'skips_backup': (boolean);
}
