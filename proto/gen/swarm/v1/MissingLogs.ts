// Original file: proto/logs.proto


export interface MissingLogsInput {
  'node_id'?: (string);
  'message'?: (string);
}

export interface MissingLogs {
  'node_id': (string);
  'message': (string);
}
