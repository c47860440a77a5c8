// Original file: proto/dispatcher.proto

import type { _swarm_v1_EncryptionStatus_StateInput, _swarm_v1_EncryptionStatus_State } from '../../swarm/v1/EncryptionStatus.js';

export interface NetworkPeerInput {
  'node_id'?: (string);
  'addr'?: (string);
  'ingress_address'?: (string);
  'ingress_mac'?: (string);
  'wireguard_key'?: (string);
  'ingress_address6'?: (string);
  'encryption'?: (_swarm_v1_EncryptionStatus_StateInput);
  'other_addrs'?: (string)[];
  'mtu'?: (number);
}

export interface NetworkPeer {
  'node_id': (string);
  'addr': (string);
  'ingress_address': (string);
  'ingress_mac': (string);
  'wireguard_key': (string);
  'ingress_address6': (string);
  'encryption': (_swarm_v1_EncryptionStatus_State);
  'other_addrs': (string)[];
  'mtu': (number);
}
