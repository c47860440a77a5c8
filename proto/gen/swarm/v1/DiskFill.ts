// Original file: proto/sample.proto

import type { DiskFillerInput as _swarm_v1_DiskFillerInput, DiskFiller as _swarm_v1_DiskFiller } from '../../swarm/v1/DiskFiller.js';

export interface DiskFillInput {
  'used'?: (number | string);
  'total'?: (number | string);
  'fillers'?: (_swarm_v1_DiskFillerInput)[];
}

export interface DiskFill {
  'used': (number);
  'total': (number);
  'fillers': (_swarm_v1_DiskFiller)[];
}
