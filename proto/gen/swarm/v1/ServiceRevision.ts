// Original file: proto/revision.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';
import type { ServiceSpecInput as _swarm_v1_ServiceSpecInput, ServiceSpec as _swarm_v1_ServiceSpec } from '../../swarm/v1/ServiceSpec.js';
import type { ConfinementInput as _swarm_v1_ConfinementInput, Confinement as _swarm_v1_Confinement } from '../../swarm/v1/Confinement.js';
import type { Long } from '@grpc/proto-loader';

// Original file: proto/revision.proto

export const _swarm_v1_ServiceRevision_Cause = {
  found: 'found',
  created: 'created',
  updated: 'updated',
  auto_updated: 'auto_updated',
  rolled_back: 'rolled_back',
} as const;

export type _swarm_v1_ServiceRevision_CauseInput =
  | 'found'
  | 0
  | 'created'
  | 1
  | 'updated'
  | 2
  | 'auto_updated'
  | 3
  | 'rolled_back'
  | 4

export type _swarm_v1_ServiceRevision_Cause = typeof _swarm_v1_ServiceRevision_Cause[keyof typeof _swarm_v1_ServiceRevision_Cause]

// Original file: proto/revision.proto

export const _swarm_v1_ServiceRevision_Outcome = {
  untried: 'untried',
  well: 'well',
  failed: 'failed',
} as const;

export type _swarm_v1_ServiceRevision_OutcomeInput =
  | 'untried'
  | 0
  | 'well'
  | 1
  | 'failed'
  | 2

export type _swarm_v1_ServiceRevision_Outcome = typeof _swarm_v1_ServiceRevision_Outcome[keyof typeof _swarm_v1_ServiceRevision_Outcome]

export interface ServiceRevisionInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'service_id'?: (string);
  'number'?: (number | string | Long);
  'spec'?: (_swarm_v1_ServiceSpecInput | null);
  'spec_version'?: (_swarm_v1_VersionInput | null);
  'cause'?: (_swarm_v1_ServiceRevision_CauseInput);
  'author'?: (string);
  'restores'?: (number | string | Long);
  'stack_revision'?: (number | string | Long);
  'outcome'?: (_swarm_v1_ServiceRevision_OutcomeInput);
  'confinement'?: (_swarm_v1_ConfinementInput | null);
}

export interface ServiceRevision {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'service_id': (string);
  'number': (number);
  'spec': (_swarm_v1_ServiceSpec | null);
  'spec_version': (_swarm_v1_Version | null);
  'cause': (_swarm_v1_ServiceRevision_Cause);
  'author': (string);
  'restores': (number);
  'stack_revision': (number);
  'outcome': (_swarm_v1_ServiceRevision_Outcome);
  'confinement': (_swarm_v1_Confinement | null);
}
