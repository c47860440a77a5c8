// Original file: proto/logs.proto


export interface LogOriginInput {
  'task_id'?: (string);
  'node_id'?: (string);
  'service_id'?: (string);
  'service_name'?: (string);
  'stack'?: (string);
  'slot'?: (number);
}

export interface LogOrigin {
  'task_id': (string);
  'node_id': (string);
  'service_id': (string);
  'service_name': (string);
  'stack': (string);
  'slot': (number);
}
