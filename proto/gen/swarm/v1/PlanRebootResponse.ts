// Original file: proto/control.proto


export interface PlanRebootResponseInput {
  'warnings'?: (string)[];
}

export interface PlanRebootResponse {
  'warnings': (string)[];
}
