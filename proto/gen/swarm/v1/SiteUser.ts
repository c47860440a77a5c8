// Original file: proto/route.proto


export interface SiteUserInput {
  'name'?: (string);
  'hash'?: (string);
}

export interface SiteUser {
  'name': (string);
  'hash': (string);
}
