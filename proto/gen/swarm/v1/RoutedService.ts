// Original file: proto/route.proto

import type { RouteInput as _swarm_v1_RouteInput, Route as _swarm_v1_Route } from '../../swarm/v1/Route.js';
import type { UserListInput as _swarm_v1_UserListInput, UserList as _swarm_v1_UserList } from '../../swarm/v1/UserList.js';
import type { Long } from '@grpc/proto-loader';

export interface RoutedServiceInput {
  'key'?: (string);
  'name'?: (string);
  'routes'?: (_swarm_v1_RouteInput)[];
  'sticky'?: (boolean);
  'canary_percent'?: (number);
  'stack'?: (string);
  'user_lists'?: (_swarm_v1_UserListInput)[];
  'expects_task'?: (boolean);
  'drain'?: (number | string | Long);
  'awaited_services'?: (string)[];
  'is_upgrading'?: (boolean);
  '_canary_percent'?: "canary_percent";
}

export interface RoutedService {
  'key': (string);
  'name': (string);
  'routes': (_swarm_v1_Route)[];
  'sticky': (boolean);
  'canary_percent'?: (number);
  'stack': (string);
  'user_lists': (_swarm_v1_UserList)[];
  'expects_task': (boolean);
  'drain': (number);
  'awaited_services': (string)[];
  'is_upgrading': (boolean);
}
