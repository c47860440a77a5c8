// Original file: proto/dispatcher.proto


export interface HeartbeatResponseInput {
  'delay'?: (number);
}

export interface HeartbeatResponse {
  'delay': (number);
}
