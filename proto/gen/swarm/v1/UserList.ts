// Original file: proto/route.proto

import type { SiteUserInput as _swarm_v1_SiteUserInput, SiteUser as _swarm_v1_SiteUser } from '../../swarm/v1/SiteUser.js';

export interface UserListInput {
  'secret_id'?: (string);
  'users'?: (_swarm_v1_SiteUserInput)[];
}

export interface UserList {
  'secret_id': (string);
  'users': (_swarm_v1_SiteUser)[];
}
