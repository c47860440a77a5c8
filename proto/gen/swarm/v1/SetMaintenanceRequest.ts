// Original file: proto/route.proto


export interface SetMaintenanceRequestInput {
  'hosts'?: (string)[];
  'on'?: (boolean);
  'page'?: (string);
}

export interface SetMaintenanceRequest {
  'hosts': (string)[];
  'on': (boolean);
  'page': (string);
}
