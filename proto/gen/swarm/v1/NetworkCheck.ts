// Original file: proto/dispatcher.proto


export interface NetworkCheckInput {
  'check_id'?: (string);
  'ports'?: (string)[];
  'peer_ids'?: (string)[];
  'wants_coded_facts'?: (boolean);
}

export interface NetworkCheck {
  'check_id': (string);
  'ports': (string)[];
  'peer_ids': (string)[];
  'wants_coded_facts': (boolean);
}
