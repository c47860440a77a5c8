// Original file: proto/requests.proto


export interface PlanRebootResponseInput {
  'warnings'?: (string)[];
}

export interface PlanRebootResponse {
  'warnings': (string)[];
}
