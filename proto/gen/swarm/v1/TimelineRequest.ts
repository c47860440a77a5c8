// Original file: proto/timeline.proto


export interface TimelineRequestInput {
  'since'?: (string);
  'until'?: (string);
  'subjects'?: (string)[];
  'types'?: (string)[];
  'limit'?: (number);
  'follow'?: (boolean);
  'after'?: (string);
  'events'?: (boolean);
  'only_new'?: (boolean);
  'problems'?: (boolean);
}

export interface TimelineRequest {
  'since': (string);
  'until': (string);
  'subjects': (string)[];
  'types': (string)[];
  'limit': (number);
  'follow': (boolean);
  'after': (string);
  'events': (boolean);
  'only_new': (boolean);
  'problems': (boolean);
}
