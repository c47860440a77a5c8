// Original file: proto/release.proto

import type { ObjectNameInput as _swarm_v1_ObjectNameInput, ObjectName as _swarm_v1_ObjectName } from '../../swarm/v1/ObjectName.js';

export interface RecoverObjectsResponseInput {
  'successors'?: ({[key: string]: _swarm_v1_ObjectNameInput});
}

export interface RecoverObjectsResponse {
  'successors': ({[key: string]: _swarm_v1_ObjectName});
}
