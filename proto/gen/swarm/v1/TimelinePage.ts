// Original file: proto/timeline.proto

import type { TimelineEntryInput as _swarm_v1_TimelineEntryInput, TimelineEntry as _swarm_v1_TimelineEntry } from '../../swarm/v1/TimelineEntry.js';

export interface TimelinePageInput {
  'entries'?: (_swarm_v1_TimelineEntryInput)[];
}

export interface TimelinePage {
  'entries': (_swarm_v1_TimelineEntry)[];
}
