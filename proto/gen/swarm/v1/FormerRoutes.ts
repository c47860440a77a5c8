// Original file: proto/objects.proto

import type { RouteInput as _swarm_v1_RouteInput, Route as _swarm_v1_Route } from '../../swarm/v1/Route.js';

export interface FormerRoutesInput {
  'routes'?: (_swarm_v1_RouteInput)[];
  'are_served'?: (boolean);
}

export interface FormerRoutes {
  'routes': (_swarm_v1_Route)[];
  'are_served': (boolean);
}
