// Original file: proto/logs.proto

import type { LogScopeInput as _swarm_v1_LogScopeInput, LogScope as _swarm_v1_LogScope } from '../../swarm/v1/LogScope.js';
import type { LogFilterInput as _swarm_v1_LogFilterInput, LogFilter as _swarm_v1_LogFilter } from '../../swarm/v1/LogFilter.js';
import type { Long } from '@grpc/proto-loader';

export interface SearchLogsRequestInput {
  'scope'?: (_swarm_v1_LogScopeInput | null);
  'filter'?: (_swarm_v1_LogFilterInput | null);
  'newest_first'?: (boolean);
  'limit'?: (number | string | Long);
  'spans'?: (number);
  'task_limit'?: (number | string | Long);
}

export interface SearchLogsRequest {
  'scope': (_swarm_v1_LogScope | null);
  'filter': (_swarm_v1_LogFilter | null);
  'newest_first': (boolean);
  'limit': (number);
  'spans': (number);
  'task_limit': (number);
}
