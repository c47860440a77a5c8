// Original file: proto/logs.proto


export interface PurgeLogsRequestInput {
  'service_names'?: (string)[];
}

export interface PurgeLogsRequest {
  'service_names': (string)[];
}
