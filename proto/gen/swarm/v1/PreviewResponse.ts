// Original file: proto/requests.proto

import type { ServicePreviewInput as _swarm_v1_ServicePreviewInput, ServicePreview as _swarm_v1_ServicePreview } from '../../swarm/v1/ServicePreview.js';
import type { DataProblemInput as _swarm_v1_DataProblemInput, DataProblem as _swarm_v1_DataProblem } from '../../swarm/v1/DataProblem.js';
import type { ServiceDowntimeInput as _swarm_v1_ServiceDowntimeInput, ServiceDowntime as _swarm_v1_ServiceDowntime } from '../../swarm/v1/ServiceDowntime.js';

export interface PreviewResponseInput {
  'services'?: (_swarm_v1_ServicePreviewInput)[];
  'ingress_addresses_missing'?: (number);
  'data_problems'?: (_swarm_v1_DataProblemInput)[];
  'downtimes'?: (_swarm_v1_ServiceDowntimeInput)[];
}

export interface PreviewResponse {
  'services': (_swarm_v1_ServicePreview)[];
  'ingress_addresses_missing': (number);
  'data_problems': (_swarm_v1_DataProblem)[];
  'downtimes': (_swarm_v1_ServiceDowntime)[];
}
