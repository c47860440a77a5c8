// Original file: proto/channel.proto


export interface AlertChannelSpecInput {
  'name'?: (string);
}

export interface AlertChannelSpec {
  'name': (string);
}
