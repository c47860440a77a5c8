// Original file: proto/requests.proto

import type { LogOptionsInput as _swarm_v1_LogOptionsInput, LogOptions as _swarm_v1_LogOptions } from '../../swarm/v1/LogOptions.js';
import type { StackSelectorInput as _swarm_v1_StackSelectorInput, StackSelector as _swarm_v1_StackSelector } from '../../swarm/v1/StackSelector.js';

export interface ServiceLogsRequestInput {
  'ref'?: (string);
  'options'?: (_swarm_v1_LogOptionsInput | null);
  'stack'?: (_swarm_v1_StackSelectorInput | null);
}

export interface ServiceLogsRequest {
  'ref': (string);
  'options': (_swarm_v1_LogOptions | null);
  'stack': (_swarm_v1_StackSelector | null);
}
