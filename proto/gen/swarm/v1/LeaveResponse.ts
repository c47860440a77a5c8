// Original file: proto/node.proto


export interface LeaveResponseInput {
  'notice'?: (string);
  'warnings'?: (string)[];
}

export interface LeaveResponse {
  'notice': (string);
  'warnings': (string)[];
}
