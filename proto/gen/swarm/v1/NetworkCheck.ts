// Original file: proto/dispatcher.proto


export interface NetworkCheckInput {
  'check_id'?: (string);
  'ports'?: (string)[];
  'peer_ids'?: (string)[];
}

export interface NetworkCheck {
  'check_id': (string);
  'ports': (string)[];
  'peer_ids': (string)[];
}
