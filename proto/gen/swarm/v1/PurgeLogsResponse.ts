// Original file: proto/logs.proto

import type { MissingLogsInput as _swarm_v1_MissingLogsInput, MissingLogs as _swarm_v1_MissingLogs } from '../../swarm/v1/MissingLogs.js';

export interface PurgeLogsResponseInput {
  'pending'?: (_swarm_v1_MissingLogsInput)[];
}

export interface PurgeLogsResponse {
  'pending': (_swarm_v1_MissingLogs)[];
}
