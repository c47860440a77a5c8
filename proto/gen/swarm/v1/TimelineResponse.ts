// Original file: proto/timeline.proto

import type { TimelineEntryInput as _swarm_v1_TimelineEntryInput, TimelineEntry as _swarm_v1_TimelineEntry } from '../../swarm/v1/TimelineEntry.js';

export interface TimelineResponseInput {
  'entries'?: (_swarm_v1_TimelineEntryInput)[];
  'synced'?: (boolean);
  'position'?: (string);
  'no_majority'?: (boolean);
}

export interface TimelineResponse {
  'entries': (_swarm_v1_TimelineEntry)[];
  'synced': (boolean);
  'position': (string);
  'no_majority': (boolean);
}
