// Original file: proto/requests.proto

import type { ServiceSpecInput as _swarm_v1_ServiceSpecInput, ServiceSpec as _swarm_v1_ServiceSpec } from '../../swarm/v1/ServiceSpec.js';
import type { NetworkSpecInput as _swarm_v1_NetworkSpecInput, NetworkSpec as _swarm_v1_NetworkSpec } from '../../swarm/v1/NetworkSpec.js';
import type { StringListInput as _swarm_v1_StringListInput, StringList as _swarm_v1_StringList } from '../../swarm/v1/StringList.js';
import type { DeploySourcesInput as _swarm_v1_DeploySourcesInput, DeploySources as _swarm_v1_DeploySources } from '../../swarm/v1/DeploySources.js';
import type { UnstoredValuesInput as _swarm_v1_UnstoredValuesInput, UnstoredValues as _swarm_v1_UnstoredValues } from '../../swarm/v1/UnstoredValues.js';

export interface PreviewRequestInput {
  'specs'?: (_swarm_v1_ServiceSpecInput)[];
  'remove_services'?: (string)[];
  'networks'?: (_swarm_v1_NetworkSpecInput)[];
  'skips_jobs'?: (boolean);
  'is_rollback'?: (boolean);
  'orphans'?: (_swarm_v1_StringListInput | null);
  'skip_backup'?: (boolean);
  'rehearse'?: (boolean);
  'stack'?: (string);
  'sources'?: (_swarm_v1_DeploySourcesInput | null);
  'unstored'?: (_swarm_v1_UnstoredValuesInput | null);
  'stopped_services'?: (_swarm_v1_StringListInput | null);
  '_skips_jobs'?: "skips_jobs";
  '_is_rollback'?: "is_rollback";
  '_skip_backup'?: "skip_backup";
  '_orphans'?: "orphans";
  '_rehearse'?: "rehearse";
  '_stack'?: "stack";
  '_sources'?: "sources";
  '_unstored'?: "unstored";
  '_stopped_services'?: "stopped_services";
}

export interface PreviewRequest {
  'specs': (_swarm_v1_ServiceSpec)[];
  'remove_services': (string)[];
  'networks': (_swarm_v1_NetworkSpec)[];
  'skips_jobs'?: (boolean);
  'is_rollback'?: (boolean);
  'orphans'?: (_swarm_v1_StringList | null);
  'skip_backup'?: (boolean);
  'rehearse'?: (boolean);
  'stack'?: (string);
  'sources'?: (_swarm_v1_DeploySources | null);
  'unstored'?: (_swarm_v1_UnstoredValues | null);
  'stopped_services'?: (_swarm_v1_StringList | null);
}
