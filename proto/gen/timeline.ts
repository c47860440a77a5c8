import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { OriginInput as _swarm_v1_OriginInput, Origin as _swarm_v1_Origin } from './swarm/v1/Origin.js';
import type { TimelineEntryInput as _swarm_v1_TimelineEntryInput, TimelineEntry as _swarm_v1_TimelineEntry } from './swarm/v1/TimelineEntry.js';
import type { TimelineRequestInput as _swarm_v1_TimelineRequestInput, TimelineRequest as _swarm_v1_TimelineRequest } from './swarm/v1/TimelineRequest.js';
import type { TimelineResponseInput as _swarm_v1_TimelineResponseInput, TimelineResponse as _swarm_v1_TimelineResponse } from './swarm/v1/TimelineResponse.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  swarm: {
    v1: {
      Origin: MessageTypeDefinition<_swarm_v1_OriginInput, _swarm_v1_Origin>
      TimelineEntry: MessageTypeDefinition<_swarm_v1_TimelineEntryInput, _swarm_v1_TimelineEntry>
      TimelineRequest: MessageTypeDefinition<_swarm_v1_TimelineRequestInput, _swarm_v1_TimelineRequest>
      TimelineResponse: MessageTypeDefinition<_swarm_v1_TimelineResponseInput, _swarm_v1_TimelineResponse>
    }
  }
}

