// Original file: proto/timeline.proto

import type { TimelineSpanInput as _swarm_v1_TimelineSpanInput, TimelineSpan as _swarm_v1_TimelineSpan } from '../../swarm/v1/TimelineSpan.js';
import type { TimelineEntryInput as _swarm_v1_TimelineEntryInput, TimelineEntry as _swarm_v1_TimelineEntry } from '../../swarm/v1/TimelineEntry.js';

export interface FetchTimelineResponseInput {
  'span'?: (_swarm_v1_TimelineSpanInput | null);
  'entries'?: (_swarm_v1_TimelineEntryInput)[];
}

export interface FetchTimelineResponse {
  'span': (_swarm_v1_TimelineSpan | null);
  'entries': (_swarm_v1_TimelineEntry)[];
}
