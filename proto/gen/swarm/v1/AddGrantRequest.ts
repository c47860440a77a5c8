// Original file: proto/access.proto

import type { _swarm_v1_Grant_RoleInput, _swarm_v1_Grant_Role } from '../../swarm/v1/Grant.js';
import type { Long } from '@grpc/proto-loader';

export interface AddGrantRequestInput {
  'name'?: (string);
  'role'?: (_swarm_v1_Grant_RoleInput);
  'lifetime'?: (number | string | Long);
  'stacks'?: (string)[];
  'shared'?: (string)[];
}

export interface AddGrantRequest {
  'name': (string);
  'role': (_swarm_v1_Grant_Role);
  'lifetime': (number);
  'stacks': (string)[];
  'shared': (string)[];
}
