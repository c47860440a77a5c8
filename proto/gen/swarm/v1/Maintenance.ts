// Original file: proto/route.proto


export interface MaintenanceInput {
  'host'?: (string);
  'page'?: (string);
  'since'?: (string);
}

export interface Maintenance {
  'host': (string);
  'page': (string);
  'since': (string);
}
