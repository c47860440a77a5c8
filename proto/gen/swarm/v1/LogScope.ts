// Original file: proto/logs.proto


export interface LogScopeInput {
  'stack'?: (string);
  'service_names'?: (string)[];
  'task_ids'?: (string)[];
  'slot'?: (number);
}

export interface LogScope {
  'stack': (string);
  'service_names': (string)[];
  'task_ids': (string)[];
  'slot': (number);
}
