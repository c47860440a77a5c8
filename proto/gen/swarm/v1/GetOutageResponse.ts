// Original file: proto/channel.proto


export interface GetOutageResponseInput {
  'has_leader'?: (boolean);
  'told_channel_ids'?: (string)[];
}

export interface GetOutageResponse {
  'has_leader': (boolean);
  'told_channel_ids': (string)[];
}
