// Original file: proto/volume.proto

import type { ServiceDowntimeInput as _swarm_v1_ServiceDowntimeInput, ServiceDowntime as _swarm_v1_ServiceDowntime } from '../../swarm/v1/ServiceDowntime.js';

export interface MovePreviewInput {
  'to_node'?: (string);
  'volumes'?: (string)[];
  'tasks'?: (string)[];
  'warnings'?: (string)[];
  'downtimes'?: (_swarm_v1_ServiceDowntimeInput)[];
  'obstacle'?: (string);
}

export interface MovePreview {
  'to_node': (string);
  'volumes': (string)[];
  'tasks': (string)[];
  'warnings': (string)[];
  'downtimes': (_swarm_v1_ServiceDowntime)[];
  'obstacle': (string);
}
