// Original file: proto/dispatcher.proto

import type { IpamConfigInput as _swarm_v1_IpamConfigInput, IpamConfig as _swarm_v1_IpamConfig } from '../../swarm/v1/IpamConfig.js';
import type { _swarm_v1_Encryption_ModeInput, _swarm_v1_Encryption_Mode } from '../../swarm/v1/Encryption.js';

export interface NodeNetworkInput {
  'id'?: (string);
  'name'?: (string);
  'vni'?: (number);
  'ipam'?: (_swarm_v1_IpamConfigInput)[];
  'internal'?: (boolean);
  'attachable'?: (boolean);
  'ingress'?: (boolean);
  'options'?: ({[key: string]: string});
  'labels'?: ({[key: string]: string});
  'range'?: (string);
  'node_address'?: (string);
  'data_path_port'?: (number);
  'node_address6'?: (string);
  'extension'?: (boolean);
  'encryption'?: (_swarm_v1_Encryption_ModeInput);
  'behind_nat'?: (boolean);
}

export interface NodeNetwork {
  'id': (string);
  'name': (string);
  'vni': (number);
  'ipam': (_swarm_v1_IpamConfig)[];
  'internal': (boolean);
  'attachable': (boolean);
  'ingress': (boolean);
  'options': ({[key: string]: string});
  'labels': ({[key: string]: string});
  'range': (string);
  'node_address': (string);
  'data_path_port': (number);
  'node_address6': (string);
  'extension': (boolean);
  'encryption': (_swarm_v1_Encryption_Mode);
  'behind_nat': (boolean);
}
