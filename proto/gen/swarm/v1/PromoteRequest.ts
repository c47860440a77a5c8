// Original file: proto/release.proto

import type { PromotionInput as _swarm_v1_PromotionInput, Promotion as _swarm_v1_Promotion } from '../../swarm/v1/Promotion.js';

export interface PromoteRequestInput {
  'promotions'?: (_swarm_v1_PromotionInput)[];
}

export interface PromoteRequest {
  'promotions': (_swarm_v1_Promotion)[];
}
