// Original file: proto/route.proto


export interface ProxySettingsInput {
  'image'?: (string);
  'trusted_networks'?: (string)[];
}

export interface ProxySettings {
  'image': (string);
  'trusted_networks': (string)[];
}
