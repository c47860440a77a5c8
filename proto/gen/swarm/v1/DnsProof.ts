// Original file: proto/route.proto


export interface DnsProofInput {
  'name'?: (string);
  'value'?: (string);
  'is_written'?: (boolean);
}

export interface DnsProof {
  'name': (string);
  'value': (string);
  'is_written': (boolean);
}
