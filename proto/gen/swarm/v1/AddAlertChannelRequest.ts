// Original file: proto/channel.proto


export interface AddAlertChannelRequestInput {
  'url'?: (string);
  'kind'?: (string);
  'name'?: (string);
  'signing_secret'?: (string);
  'ca_certificate'?: (string);
  'deploy_stacks'?: (string)[];
}

export interface AddAlertChannelRequest {
  'url': (string);
  'kind': (string);
  'name': (string);
  'signing_secret': (string);
  'ca_certificate': (string);
  'deploy_stacks': (string)[];
}
