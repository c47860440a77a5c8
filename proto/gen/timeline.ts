import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { FetchTimelineRequestInput as _swarm_v1_FetchTimelineRequestInput, FetchTimelineRequest as _swarm_v1_FetchTimelineRequest } from './swarm/v1/FetchTimelineRequest.js';
import type { FetchTimelineResponseInput as _swarm_v1_FetchTimelineResponseInput, FetchTimelineResponse as _swarm_v1_FetchTimelineResponse } from './swarm/v1/FetchTimelineResponse.js';
import type { OriginInput as _swarm_v1_OriginInput, Origin as _swarm_v1_Origin } from './swarm/v1/Origin.js';
import type { TimelineCopiesClient as _swarm_v1_TimelineCopiesClient, TimelineCopiesDefinition as _swarm_v1_TimelineCopiesDefinition } from './swarm/v1/TimelineCopies.js';
import type { TimelineEntryInput as _swarm_v1_TimelineEntryInput, TimelineEntry as _swarm_v1_TimelineEntry } from './swarm/v1/TimelineEntry.js';
import type { TimelinePageInput as _swarm_v1_TimelinePageInput, TimelinePage as _swarm_v1_TimelinePage } from './swarm/v1/TimelinePage.js';
import type { TimelinePageHeadInput as _swarm_v1_TimelinePageHeadInput, TimelinePageHead as _swarm_v1_TimelinePageHead } from './swarm/v1/TimelinePageHead.js';
import type { TimelineRequestInput as _swarm_v1_TimelineRequestInput, TimelineRequest as _swarm_v1_TimelineRequest } from './swarm/v1/TimelineRequest.js';
import type { TimelineResponseInput as _swarm_v1_TimelineResponseInput, TimelineResponse as _swarm_v1_TimelineResponse } from './swarm/v1/TimelineResponse.js';
import type { TimelineSpanInput as _swarm_v1_TimelineSpanInput, TimelineSpan as _swarm_v1_TimelineSpan } from './swarm/v1/TimelineSpan.js';
import type { TimelineSpansInput as _swarm_v1_TimelineSpansInput, TimelineSpans as _swarm_v1_TimelineSpans } from './swarm/v1/TimelineSpans.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  swarm: {
    v1: {
      FetchTimelineRequest: MessageTypeDefinition<_swarm_v1_FetchTimelineRequestInput, _swarm_v1_FetchTimelineRequest>
      FetchTimelineResponse: MessageTypeDefinition<_swarm_v1_FetchTimelineResponseInput, _swarm_v1_FetchTimelineResponse>
      Origin: MessageTypeDefinition<_swarm_v1_OriginInput, _swarm_v1_Origin>
      TimelineCopies: SubtypeConstructor<typeof grpc.Client, _swarm_v1_TimelineCopiesClient> & { service: _swarm_v1_TimelineCopiesDefinition }
      TimelineEntry: MessageTypeDefinition<_swarm_v1_TimelineEntryInput, _swarm_v1_TimelineEntry>
      TimelinePage: MessageTypeDefinition<_swarm_v1_TimelinePageInput, _swarm_v1_TimelinePage>
      TimelinePageHead: MessageTypeDefinition<_swarm_v1_TimelinePageHeadInput, _swarm_v1_TimelinePageHead>
      TimelineRequest: MessageTypeDefinition<_swarm_v1_TimelineRequestInput, _swarm_v1_TimelineRequest>
      TimelineResponse: MessageTypeDefinition<_swarm_v1_TimelineResponseInput, _swarm_v1_TimelineResponse>
      TimelineSpan: MessageTypeDefinition<_swarm_v1_TimelineSpanInput, _swarm_v1_TimelineSpan>
      TimelineSpans: MessageTypeDefinition<_swarm_v1_TimelineSpansInput, _swarm_v1_TimelineSpans>
    }
  }
}

