// Original file: proto/timeline.proto

import type { Long } from '@grpc/proto-loader';

export interface _swarm_v1_TimelineEntry_DifferenceInput {
  'key'?: (string);
  'old'?: (string);
  'new'?: (string);
  '_old'?: "old";
  '_new'?: "new";
}

export interface _swarm_v1_TimelineEntry_Difference {
  'key': (string);
  'old'?: (string);
  'new'?: (string);
}

export interface _swarm_v1_TimelineEntry_EventInput {
  'type'?: (string);
  'action'?: (string);
  'id'?: (string);
  'attributes'?: ({[key: string]: string});
}

export interface _swarm_v1_TimelineEntry_Event {
  'type': (string);
  'action': (string);
  'id': (string);
  'attributes': ({[key: string]: string});
}

export interface _swarm_v1_TimelineEntry_SubjectInput {
  'kind'?: (string);
  'id'?: (string);
  'name'?: (string);
}

export interface _swarm_v1_TimelineEntry_Subject {
  'kind': (string);
  'id': (string);
  'name': (string);
}

export interface TimelineEntryInput {
  'key'?: (string);
  'time'?: (string);
  'type'?: (string);
  'subject'?: (_swarm_v1_TimelineEntry_SubjectInput | null);
  'stack'?: (string);
  'service'?: (string);
  'node'?: (string);
  'author'?: (string);
  'loop'?: (string);
  'deploy'?: (number | string | Long);
  'revision'?: (number | string | Long);
  'differences'?: (_swarm_v1_TimelineEntry_DifferenceInput)[];
  'facts'?: ({[key: string]: string});
  'log_lines'?: (string)[];
  'repeats'?: (number | string | Long);
  'last_time'?: (string);
  'event'?: (_swarm_v1_TimelineEntry_EventInput | null);
  'affected'?: (string)[];
}

export interface TimelineEntry {
  'key': (string);
  'time': (string);
  'type': (string);
  'subject': (_swarm_v1_TimelineEntry_Subject | null);
  'stack': (string);
  'service': (string);
  'node': (string);
  'author': (string);
  'loop': (string);
  'deploy': (number);
  'revision': (number);
  'differences': (_swarm_v1_TimelineEntry_Difference)[];
  'facts': ({[key: string]: string});
  'log_lines': (string)[];
  'repeats': (number);
  'last_time': (string);
  'event': (_swarm_v1_TimelineEntry_Event | null);
  'affected': (string)[];
}
