// Original file: proto/health.proto

import type { TroubleInput as _swarm_v1_TroubleInput, Trouble as _swarm_v1_Trouble } from '../../swarm/v1/Trouble.js';
import type { SilenceInput as _swarm_v1_SilenceInput, Silence as _swarm_v1_Silence } from '../../swarm/v1/Silence.js';
import type { TrafficInput as _swarm_v1_TrafficInput, Traffic as _swarm_v1_Traffic } from '../../swarm/v1/Traffic.js';
import type { TrialInput as _swarm_v1_TrialInput, Trial as _swarm_v1_Trial } from '../../swarm/v1/Trial.js';
import type { DataAtRiskInput as _swarm_v1_DataAtRiskInput, DataAtRisk as _swarm_v1_DataAtRisk } from '../../swarm/v1/DataAtRisk.js';

export interface _swarm_v1_Health_CountsInput {
  'nodes'?: (number);
  'nodes_up'?: (number);
  'managers'?: (number);
  'managers_up'?: (number);
  'services'?: (number);
  'tasks'?: (number);
  'tasks_up'?: (number);
  'jobs'?: (number);
}

export interface _swarm_v1_Health_Counts {
  'nodes': (number);
  'nodes_up': (number);
  'managers': (number);
  'managers_up': (number);
  'services': (number);
  'tasks': (number);
  'tasks_up': (number);
  'jobs': (number);
}

export interface HealthInput {
  'time'?: (string);
  'troubles'?: (_swarm_v1_TroubleInput)[];
  'counts'?: (_swarm_v1_Health_CountsInput | null);
  'under_way'?: (string)[];
  'silences'?: (_swarm_v1_SilenceInput)[];
  'is_own_copy'?: (boolean);
  'notes'?: (string)[];
  'leader_id'?: (string);
  'traffic'?: (_swarm_v1_TrafficInput)[];
  'trials'?: (_swarm_v1_TrialInput)[];
  'data_at_risk'?: (_swarm_v1_DataAtRiskInput)[];
  'risks'?: (string)[];
}

export interface Health {
  'time': (string);
  'troubles': (_swarm_v1_Trouble)[];
  'counts': (_swarm_v1_Health_Counts | null);
  'under_way': (string)[];
  'silences': (_swarm_v1_Silence)[];
  'is_own_copy': (boolean);
  'notes': (string)[];
  'leader_id': (string);
  'traffic': (_swarm_v1_Traffic)[];
  'trials': (_swarm_v1_Trial)[];
  'data_at_risk': (_swarm_v1_DataAtRisk)[];
  'risks': (string)[];
}
