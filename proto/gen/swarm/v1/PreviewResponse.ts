// Original file: proto/requests.proto

import type { ServicePreviewInput as _swarm_v1_ServicePreviewInput, ServicePreview as _swarm_v1_ServicePreview } from '../../swarm/v1/ServicePreview.js';

export interface PreviewResponseInput {
  'services'?: (_swarm_v1_ServicePreviewInput)[];
  'ingress_addresses_missing'?: (number);
}

export interface PreviewResponse {
  'services': (_swarm_v1_ServicePreview)[];
  'ingress_addresses_missing': (number);
}
