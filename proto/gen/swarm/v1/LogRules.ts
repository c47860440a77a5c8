// Original file: proto/dispatcher.proto

import type { LogRetentionInput as _swarm_v1_LogRetentionInput, LogRetention as _swarm_v1_LogRetention } from '../../swarm/v1/LogRetention.js';
import type { LogPurgeInput as _swarm_v1_LogPurgeInput, LogPurge as _swarm_v1_LogPurge } from '../../swarm/v1/LogPurge.js';

export interface LogRulesInput {
  'retention'?: (_swarm_v1_LogRetentionInput | null);
  'unkept_service_ids'?: (string)[];
  'purges'?: (_swarm_v1_LogPurgeInput)[];
}

export interface LogRules {
  'retention': (_swarm_v1_LogRetention | null);
  'unkept_service_ids': (string)[];
  'purges': (_swarm_v1_LogPurge)[];
}
