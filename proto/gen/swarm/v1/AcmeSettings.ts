// Original file: proto/route.proto


export interface AcmeSettingsInput {
  'directory'?: (string);
  'ca_certificate'?: (string);
  'email'?: (string);
  'profile'?: (string);
  'eab_id'?: (string);
  'eab_key'?: (string);
}

export interface AcmeSettings {
  'directory': (string);
  'ca_certificate': (string);
  'email': (string);
  'profile': (string);
  'eab_id': (string);
  'eab_key': (string);
}
