// Original file: proto/timeline.proto

import type { TimelineSpanInput as _swarm_v1_TimelineSpanInput, TimelineSpan as _swarm_v1_TimelineSpan } from '../../swarm/v1/TimelineSpan.js';

export interface FetchTimelineRequestInput {
  'budget'?: (string);
  'span'?: (_swarm_v1_TimelineSpanInput | null);
}

export interface FetchTimelineRequest {
  'budget': (string);
  'span': (_swarm_v1_TimelineSpan | null);
}
