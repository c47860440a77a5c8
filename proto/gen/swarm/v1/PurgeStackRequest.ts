// Original file: proto/release.proto


export interface PurgeStackRequestInput {
  'stack'?: (string);
  'dry_run'?: (boolean);
}

export interface PurgeStackRequest {
  'stack': (string);
  'dry_run': (boolean);
}
