// Original file: proto/channel.proto


export interface CreateAlertChannelRequestInput {
  'url'?: (string);
  'kind'?: (string);
  'name'?: (string);
  'signing_secret'?: (string);
  'ca_certificate'?: (string);
}

export interface CreateAlertChannelRequest {
  'url': (string);
  'kind': (string);
  'name': (string);
  'signing_secret': (string);
  'ca_certificate': (string);
}
