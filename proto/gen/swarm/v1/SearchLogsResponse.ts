// Original file: proto/logs.proto

import type { LogOriginInput as _swarm_v1_LogOriginInput, LogOrigin as _swarm_v1_LogOrigin } from '../../swarm/v1/LogOrigin.js';
import type { LogLineInput as _swarm_v1_LogLineInput, LogLine as _swarm_v1_LogLine } from '../../swarm/v1/LogLine.js';
import type { LogGapInput as _swarm_v1_LogGapInput, LogGap as _swarm_v1_LogGap } from '../../swarm/v1/LogGap.js';
import type { MissingLogsInput as _swarm_v1_MissingLogsInput, MissingLogs as _swarm_v1_MissingLogs } from '../../swarm/v1/MissingLogs.js';
import type { Long } from '@grpc/proto-loader';

export interface SearchLogsResponseInput {
  'origins'?: (_swarm_v1_LogOriginInput)[];
  'lines'?: (_swarm_v1_LogLineInput)[];
  'gaps'?: (_swarm_v1_LogGapInput)[];
  'missing'?: (_swarm_v1_MissingLogsInput)[];
  'counts'?: (number | string | Long)[];
  'notes'?: (string)[];
}

export interface SearchLogsResponse {
  'origins': (_swarm_v1_LogOrigin)[];
  'lines': (_swarm_v1_LogLine)[];
  'gaps': (_swarm_v1_LogGap)[];
  'missing': (_swarm_v1_MissingLogs)[];
  'counts': (number)[];
  'notes': (string)[];
}
