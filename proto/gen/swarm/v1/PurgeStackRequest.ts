// Original file: proto/release.proto


export interface PurgeStackRequestInput {
  'stack'?: (string);
  'dry_run'?: (boolean);
  'with_variables'?: (boolean);
}

export interface PurgeStackRequest {
  'stack': (string);
  'dry_run': (boolean);
  'with_variables': (boolean);
}
