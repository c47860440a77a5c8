// Original file: proto/dispatcher.proto

import type { PortListenerInput as _swarm_v1_PortListenerInput, PortListener as _swarm_v1_PortListener } from '../../swarm/v1/PortListener.js';
import type { ListeningPortsInput as _swarm_v1_ListeningPortsInput, ListeningPorts as _swarm_v1_ListeningPorts } from '../../swarm/v1/ListeningPorts.js';
import type { NetworkPathInput as _swarm_v1_NetworkPathInput, NetworkPath as _swarm_v1_NetworkPath } from '../../swarm/v1/NetworkPath.js';
import type { NetworkFactInput as _swarm_v1_NetworkFactInput, NetworkFact as _swarm_v1_NetworkFact } from '../../swarm/v1/NetworkFact.js';
import type { Long } from '@grpc/proto-loader';

export interface NetworkReportInput {
  'check_id'?: (string);
  'sequence'?: (number | string | Long);
  'err'?: (string);
  'listeners'?: (_swarm_v1_PortListenerInput)[];
  'notes'?: (string)[];
  'listening_ports'?: (_swarm_v1_ListeningPortsInput | null);
  'paths'?: (_swarm_v1_NetworkPathInput)[];
  'coded_facts'?: (_swarm_v1_NetworkFactInput)[];
}

export interface NetworkReport {
  'check_id': (string);
  'sequence': (number);
  'err': (string);
  'listeners': (_swarm_v1_PortListener)[];
  'notes': (string)[];
  'listening_ports': (_swarm_v1_ListeningPorts | null);
  'paths': (_swarm_v1_NetworkPath)[];
  'coded_facts': (_swarm_v1_NetworkFact)[];
}
