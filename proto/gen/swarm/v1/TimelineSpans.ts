// Original file: proto/timeline.proto

import type { TimelineSpanInput as _swarm_v1_TimelineSpanInput, TimelineSpan as _swarm_v1_TimelineSpan } from '../../swarm/v1/TimelineSpan.js';

export interface TimelineSpansInput {
  'spans'?: (_swarm_v1_TimelineSpanInput)[];
}

export interface TimelineSpans {
  'spans': (_swarm_v1_TimelineSpan)[];
}
