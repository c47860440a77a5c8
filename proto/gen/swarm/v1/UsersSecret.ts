// Original file: proto/route.proto


export interface UsersSecretInput {
  'secret_id'?: (string);
  'secret_name'?: (string);
}

export interface UsersSecret {
  'secret_id': (string);
  'secret_name': (string);
}
