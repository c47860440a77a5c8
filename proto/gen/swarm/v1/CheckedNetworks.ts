// Original file: proto/relay.proto

import type { NetworkReportInput as _swarm_v1_NetworkReportInput, NetworkReport as _swarm_v1_NetworkReport } from '../../swarm/v1/NetworkReport.js';
import type { Long } from '@grpc/proto-loader';

export interface CheckedNetworksInput {
  'report'?: (_swarm_v1_NetworkReportInput | null);
  'index'?: (number | string | Long);
}

export interface CheckedNetworks {
  'report': (_swarm_v1_NetworkReport | null);
  'index': (number);
}
