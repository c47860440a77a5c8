// Original file: proto/requests.proto

import type { ClusterSpecInput as _swarm_v1_ClusterSpecInput, ClusterSpec as _swarm_v1_ClusterSpec } from '../../swarm/v1/ClusterSpec.js';
import type { NewRootInput as _swarm_v1_NewRootInput, NewRoot as _swarm_v1_NewRoot } from '../../swarm/v1/NewRoot.js';
import type { AddressPoolsInput as _swarm_v1_AddressPoolsInput, AddressPools as _swarm_v1_AddressPools } from '../../swarm/v1/AddressPools.js';
import type { Long } from '@grpc/proto-loader';

export interface UpdateClusterRequestInput {
  'version'?: (number | string | Long);
  'spec'?: (_swarm_v1_ClusterSpecInput | null);
  'rotate_worker_token'?: (boolean);
  'rotate_manager_token'?: (boolean);
  'rotate_unlock_key'?: (boolean);
  'rotate_root'?: (_swarm_v1_NewRootInput | null);
  'address_pools'?: (_swarm_v1_AddressPoolsInput | null);
}

export interface UpdateClusterRequest {
  'version': (number);
  'spec': (_swarm_v1_ClusterSpec | null);
  'rotate_worker_token': (boolean);
  'rotate_manager_token': (boolean);
  'rotate_unlock_key': (boolean);
  'rotate_root': (_swarm_v1_NewRoot | null);
  'address_pools': (_swarm_v1_AddressPools | null);
}
