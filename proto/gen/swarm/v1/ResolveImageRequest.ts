// Original file: proto/requests.proto


export interface ResolveImageRequestInput {
  'image'?: (string);
  'registry_auth'?: (string);
  'services'?: (string)[];
  'dry_run'?: (boolean);
}

export interface ResolveImageRequest {
  'image': (string);
  'registry_auth': (string);
  'services': (string)[];
  'dry_run': (boolean);
}
